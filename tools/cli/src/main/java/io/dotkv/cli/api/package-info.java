/**
 * What a command is made of, also one of another module. A {@link io.dotkv.cli.api.ConsoleCommand} takes shared options
 * such as {@link io.dotkv.cli.api.EndpointOption}, and refuses wrong ones with a
 * {@link io.dotkv.cli.api.UsageException}. It prints a {@link io.dotkv.cli.api.Table} or {@link io.dotkv.cli.api.Json}
 * at its {@link io.dotkv.cli.api.Console}, which notices lost output and escapes control characters. It ends with an
 * {@link io.dotkv.cli.api.ExitCode}, or at an {@link io.dotkv.cli.api.Interruption}.
 */
@NullMarked
package io.dotkv.cli.api;

import org.jspecify.annotations.NullMarked;
