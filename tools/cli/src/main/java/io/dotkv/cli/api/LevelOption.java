package io.dotkv.cli.api;

import io.dotkv.client.call.Consistency;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the number of replicas that must take part. */
public final class LevelOption {
    /** The levels, by the names that they have in the API. */
    private enum Level {
        ONE,
        TWO,
        QUORUM,
        ALL,
        LOCAL_QUORUM,
        EACH_QUORUM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            description =
                    "Consistency level, the number of replicas that must take part: "
                            + "${COMPLETION-CANDIDATES}. each_quorum is for writes. Default: quorum, or local_quorum in a cluster with regions.")
    private @Nullable Level level;

    /** {@link Consistency#DEFAULT} unless the user has chosen a level. */
    public Consistency level() {
        return level == null ? Consistency.DEFAULT : Consistency.valueOf(level.name());
    }
}
