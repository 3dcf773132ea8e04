/** The input, the calls and the output of {@code get}, {@code put} and {@code delete} for several keys. */
@NullMarked
package io.dotkv.cli.batch;

import org.jspecify.annotations.NullMarked;
