package io.dotkv.kernel.types;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import java.util.List;

/**
 * A client's update of one key. All steps become one delta, so a replica applies all of them or none.
 *
 * @param steps 1 to {@value #MAX_STEPS}, in order; each step sees the changes of the earlier steps
 * @param expiresMillis when the leaves that the update writes expire; 0 for never
 */
public record Update(List<Step> steps, long expiresMillis) {
    /** The most steps of an update; each takes a dot. */
    public static final int MAX_STEPS = 256;

    public Update {
        steps = List.copyOf(steps);
        if (steps.isEmpty() || steps.size() > MAX_STEPS) {
            throw new IllegalArgumentException("an update has 1 to " + MAX_STEPS + " steps, not " + steps.size());
        }
    }

    public Update(List<Step> steps) {
        this(steps, 0);
    }

    /** An update that gives everything under a key this expiry; 0 for none. */
    public static Update renewal(long expiresMillis) {
        return new Update(List.of(new Step(Place.PLAIN, new TypeChange.Renew(true))), expiresMillis);
    }

    /** Whether the update changes the expiry of the leaves that the coordinating replica has. */
    public boolean isRenewal() {
        return steps.getFirst().change() instanceof TypeChange.Renew;
    }

    /** Whether the update replaces the key's leaves by those of a backup. */
    public boolean isRestore() {
        return steps.getFirst().change() instanceof TypeChange.Restore;
    }

    /** A hash of the steps. Their order does not count, because clients send the fields of a map in any order. */
    public int digest() {
        int sum = 0;
        for (Step step : steps) {
            sum += step.digest();
        }
        return sum;
    }

    public long sizeBytes() {
        long size = 0;
        for (Step step : steps) {
            size += step.sizeBytes();
        }
        return size;
    }

    /**
     * Builds the delta of this update at the coordinating replica.
     *
     * @param exported the row of the key, with its context filled
     * @param next the actor's next dot; each step takes one
     * @param wallMillis the time that decides which leaves have expired. The hybrid time is not used for this, because
     *     it can follow a wall clock that is ahead
     * @throws ImpossibleChangeException when a counter would overflow, or is not one
     */
    public Draft draft(Key key, Row exported, Dot next, HybridTime time, long wallMillis)
            throws ImpossibleChangeException {
        return applyTo(new Draft(key, exported, next, time), wallMillis);
    }

    /**
     * As {@link #draft}, for a row that may hold several attempts of a retried write. A renewal normally keeps only one
     * of the leaves that differ only in dot and expiry. Here it keeps all of them: such leaves can be attempts of one
     * write, and a replica that sees one attempt removed would remove the others too.
     */
    public Draft draftKeepingCopies(Key key, Row exported, Dot next, HybridTime time, long wallMillis)
            throws ImpossibleChangeException {
        Draft draft = new Draft(key, exported, next, time);
        draft.keepCopies();
        return applyTo(draft, wallMillis);
    }

    private Draft applyTo(Draft draft, long wallMillis) throws ImpossibleChangeException {
        draft.expire(expiresMillis, wallMillis);
        for (Step step : steps) {
            step.apply(draft);
        }
        return draft;
    }
}
