/**
 * What Java's process API lacks, on Linux and macOS. {@link io.dotkv.cli.api.process.Signals} catches signals.
 * {@link io.dotkv.cli.posix.ProcessGroup} runs a command as a job, with the {@link
 * io.dotkv.cli.posix.Inheritance} of this program's caller.
 */
@NullMarked
package io.dotkv.cli.posix;

import org.jspecify.annotations.NullMarked;
