/** Where the arguments of a command come from: the command line, files of options, and variables. */
@NullMarked
package io.dotkv.cli.arguments;

import org.jspecify.annotations.NullMarked;
