/**
 * The commands of {@code dotkv} that call a cluster. {@link io.dotkv.cli.Commands} lists them and makes a program of
 * them.
 */
@NullMarked
package io.dotkv.cli;

import org.jspecify.annotations.NullMarked;
