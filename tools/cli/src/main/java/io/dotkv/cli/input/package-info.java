/** Text that another program may have written: its compression, encoding and line breaks, and warnings about it. */
@NullMarked
package io.dotkv.cli.input;

import org.jspecify.annotations.NullMarked;
