package io.dotkv.security;

import io.dotkv.tls.DeniedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pipeline that has lost its credentials ends: it takes no more operations, and answers those under way
 * first. So its status holds for exactly the operations without an answer. Any thread.
 */
final class PipelineDrain {
    private int underWay;
    private @Nullable DeniedException denial;

    /** Whether an operation may begin. */
    synchronized boolean begin() {
        if (denial == null) {
            underWay++;
        }
        return denial == null;
    }

    /** Counts an answer; the denial if the pipeline ends now. */
    synchronized Optional<DeniedException> answered() {
        underWay--;
        return ending();
    }

    /** Lets no more operations begin; the denial if the pipeline ends now. */
    synchronized Optional<DeniedException> stop(DeniedException why) {
        denial = why;
        return ending();
    }

    private Optional<DeniedException> ending() {
        return Optional.ofNullable(underWay == 0 ? denial : null);
    }
}
