package io.dotkv.storage.api.strict;

import io.dotkv.kernel.Actor;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * What a replica knows of the age of other proposers' proposals, by monotonic clocks alone. It notes when it accepted
 * the newest proposal of each. An earlier one is older by the difference of their times, which are from one clock.
 * Replicas tell this in their promises, so a time to live runs on when another proposer takes over.
 *
 * <p>Every delay makes an age too low, never too high. Any thread. Times are monotonic.
 */
public final class ProposalAges {
    /** Of so many proposers, the latest. */
    public static final int MOST = 8;

    private final LinkedHashMap<Actor, Seen> seen = new LinkedHashMap<>();

    /** The clock of an actor showed {@code monotonicMillis} at least {@code ageMillis} ago. */
    public record Age(Actor actor, long monotonicMillis, long ageMillis) {
        /** Whether it tells the age of a proposal. */
        public boolean covers(Proposal proposal) {
            return proposal.dot().actor().equals(actor) && proposal.monotonicMillis() <= monotonicMillis;
        }
    }

    private record Seen(long theirMillis, long ownMillis) {
        Age at(Actor actor, long nowMillis) {
            // Both own times are rounded down.
            return new Age(actor, theirMillis, Math.max(0, nowMillis - ownMillis - 1));
        }
    }

    public synchronized void add(Age age, long nowMillis) {
        Seen next = new Seen(age.monotonicMillis, nowMillis - age.ageMillis);
        Seen known = seen.get(age.actor);
        if (known == null
                || next.theirMillis > known.theirMillis
                || (next.theirMillis == known.theirMillis && next.ownMillis < known.ownMillis)) {
            seen.putLast(age.actor, next);
        }
        if (seen.size() > MOST) {
            seen.pollFirstEntry();
        }
    }

    /** All that it knows. */
    public synchronized List<Age> at(long nowMillis) {
        return seen.entrySet().stream()
                .map(each -> each.getValue().at(each.getKey(), nowMillis))
                .toList();
    }

    /** How old a proposal is at least; 0 if nothing is known. */
    public synchronized long of(Proposal proposal, long nowMillis) {
        Actor actor = proposal.dot().actor();
        Seen known = seen.get(actor);
        Age age = known == null ? null : known.at(actor, nowMillis);
        return age != null && age.covers(proposal)
                ? Math.max(0, age.ageMillis + age.monotonicMillis - proposal.monotonicMillis() - 1)
                : 0;
    }
}
