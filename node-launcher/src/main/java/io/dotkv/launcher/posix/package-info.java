/**
 * What Java's process API lacks, on Linux and macOS. {@link io.dotkv.launcher.posix.Signals} catches signals.
 * {@link io.dotkv.launcher.posix.ProcessGroup} runs a command as a job, with the {@link
 * io.dotkv.launcher.posix.Inheritance} of this program's caller.
 */
@NullMarked
package io.dotkv.launcher.posix;

import org.jspecify.annotations.NullMarked;
