/**
 * Other processes. A {@link io.dotkv.cli.api.process.Program} starts {@code dotkv} as a
 * {@link io.dotkv.cli.api.process.Child}, which ends with its parent through a
 * {@link io.dotkv.cli.api.process.ParentWatch}. {@link io.dotkv.cli.api.process.Signals} catches the signals of this
 * process.
 */
@NullMarked
package io.dotkv.cli.api.process;

import org.jspecify.annotations.NullMarked;
