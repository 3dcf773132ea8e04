/** {@code dotkv dump} and {@code dotkv load}. */
@NullMarked
package io.dotkv.cli.transfer;

import org.jspecify.annotations.NullMarked;
