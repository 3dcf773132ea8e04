/** What the features share beside the {@code api}: kinds of commands, forms of output, and progress. */
@NullMarked
package io.dotkv.cli.format;

import org.jspecify.annotations.NullMarked;
