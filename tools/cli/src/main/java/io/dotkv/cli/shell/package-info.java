/**
 * {@code dotkv shell}. {@link io.dotkv.cli.shell.Prompt} reads commands from a terminal, and {@link
 * io.dotkv.cli.shell.Script} from a pipe. {@link io.dotkv.cli.shell.Words} splits them, and {@link
 * io.dotkv.cli.shell.ShellSession} runs them on one client. JLine is loaded only for a terminal.
 */
@NullMarked
package io.dotkv.cli.shell;

import org.jspecify.annotations.NullMarked;
