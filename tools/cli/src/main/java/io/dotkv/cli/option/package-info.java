/** The options and arguments that several commands share, with their converters. */
@NullMarked
package io.dotkv.cli.option;

import org.jspecify.annotations.NullMarked;
