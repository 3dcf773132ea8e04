package io.dotkv.cli.option;

import java.util.List;
import picocli.CommandLine.Option;

/** The options of writes that can be sloppy. */
public final class WriteOptions extends RetryOptions {

    @Option(
            names = "--sloppy",
            description = "Let other nodes keep the write for replicas that cannot be reached. They count for the "
                    + "consistency level.")
    private boolean sloppy;

    /** Whether other nodes may keep the write for replicas that cannot be reached. */
    public boolean isSloppy() {
        return sloppy;
    }

    /** Which nodes have the write, for people. */
    public static String nodes(List<String> acknowledgedBy, List<String> fallbacks) {
        String nodes = String.join(", ", acknowledgedBy);
        return fallbacks.isEmpty() ? nodes : nodes + "; kept for others by " + String.join(", ", fallbacks);
    }
}
