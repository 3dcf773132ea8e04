package io.dotkv.kernel;

import java.math.BigDecimal;
import java.util.List;

/**
 * What a replica needs to know about one attempt of a write, in case the write gets a second attempt. The replica that
 * runs the attempt makes these facts, and they travel and are stored with the name of the write.
 *
 * <p>The rules: {@code docs/internals/decisions/0014-retries.md}.
 *
 * @param rank at least the time of each leaf that the attempt has replaced, and below the time of its own leaves
 * @param steps how many consecutive events it has
 * @param shape a hash of the path that each step has written
 * @param digest a hash of what the client has asked for; 0 if there is none
 * @param isKept whether all replicas keep its leaves beyond their expiry while those of another attempt live
 * @param amounts what it has added to counters
 * @param isPreferred whether its additions count before those of other attempts. Only attempts from the formats 7 and 8
 *     have it, where it marks a command that a home has repeated. All replicas must cancel the same attempt
 */
public record AttemptFacts(
        HybridTime rank, int steps, int shape, int digest, boolean isKept, List<Amount> amounts, boolean isPreferred) {
    /** What one step has added to the counter at a path. */
    public record Amount(int step, Bytes path, BigDecimal value) {}

    public AttemptFacts {
        amounts = List.copyOf(amounts);
        if (steps < 1) {
            throw new IllegalArgumentException("an attempt has at least one step");
        }
    }

    public AttemptFacts(HybridTime rank, int steps, int shape, int digest, boolean isKept, List<Amount> amounts) {
        this(rank, steps, shape, digest, isKept, amounts, false);
    }

    /** Whether each step of the other attempt has done the same as that step of this one. */
    public boolean isLike(AttemptFacts other) {
        return steps == other.steps && shape == other.shape && digest == other.digest;
    }

    /** About how many bytes it has. */
    public long sizeBytes() {
        long bytes = 20;
        for (Amount amount : amounts) {
            bytes += 16 + amount.path.length() + amount.value.precision() / 2;
        }
        return bytes;
    }
}
