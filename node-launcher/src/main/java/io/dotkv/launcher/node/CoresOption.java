package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The option for the processors of a node. The start script also passes it to Java, for the collector and compilers.
 */
final class CoresOption {
    private static final int MAX_CORES = 1024;

    @Option(
            names = "--cores",
            paramLabel = "N",
            description =
                    "Number of processors that the node sizes its threads for. It does not limit the CPU time. Default: those of the machine or container.")
    private @Nullable Integer cores;

    int cores() {
        refuse(cores != null && (cores < 1 || cores > MAX_CORES), "--cores takes 1 to " + MAX_CORES);
        return cores != null ? cores : Runtime.getRuntime().availableProcessors();
    }
}
