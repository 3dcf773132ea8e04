/** The parts of the command line that call {@code NodeService}: {@code --trace} and {@code node-config}. */
@NullMarked
package io.dotkv.cli.node;

import org.jspecify.annotations.NullMarked;
