/** The output formats of commands: tables, JSON, progress, errors and exit codes. */
@NullMarked
package io.dotkv.cli.format;

import org.jspecify.annotations.NullMarked;
