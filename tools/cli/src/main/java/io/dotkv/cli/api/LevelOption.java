package io.dotkv.cli.api;

import io.dotkv.proto.replication.v1.Consistency;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The option for the number of replicas that must take part. */
public final class LevelOption {
    /** The levels, by the names that they have in the API. */
    private enum Level {
        ONE,
        TWO,
        QUORUM,
        ALL,
        LOCAL_QUORUM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            description = "Consistency level, the number of replicas that must take part: "
                    + "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Level level = Level.QUORUM;

    public io.dotkv.client.call.Consistency level() {
        return io.dotkv.client.call.Consistency.valueOf(level.name());
    }

    /** The level as it travels. */
    public Consistency message() {
        return Consistency.valueOf(level.name());
    }
}
