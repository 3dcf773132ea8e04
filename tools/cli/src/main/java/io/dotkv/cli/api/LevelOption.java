package io.dotkv.cli.api;

import io.dotkv.client.call.Consistency;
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

    public Consistency level() {
        return Consistency.valueOf(level.name());
    }
}
