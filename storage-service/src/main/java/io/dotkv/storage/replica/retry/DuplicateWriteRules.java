package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Settles a write that has run more than once, because the replica of a later attempt did not know the earlier ones.
 * Each rule looks at this one write alone, and any number of replicas can apply it. Attempts whose facts are unknown
 * take no part. Pure.
 *
 * <p>Why no value is lost: {@code docs/internals/decisions/0014-retries.md}.
 */
public final class DuplicateWriteRules {
    /**
     * The preferred ones first, and otherwise in the order of their dots. Only formats 7 and 8 make preferred attempts,
     * but all replicas must choose the same one.
     */
    private final List<Ranked> attempts = new ArrayList<>();

    private record Ranked(WriteRecord.Try events, AttemptFacts facts) {}

    public DuplicateWriteRules(WriteRecord record) {
        for (WriteRecord.Try each : record.tries()) {
            if (each.facts() != null) {
                attempts.add(new Ranked(each, each.facts()));
            }
        }
        attempts.sort(Comparator.comparing((Ranked attempt) -> !attempt.facts.isPreferred())
                .thenComparing(attempt -> attempt.events.dot(0)));
    }

    /**
     * The leaves that go, because the same leaf of another attempt is gone, and that attempt has no lower rank.
     *
     * @param clock of the replica that has the row
     */
    public List<Dot> superseded(Row row, DotSet clock) {
        List<Dot> going = new ArrayList<>();
        for (Ranked attempt : attempts) {
            for (int step = 0; step < Math.min(attempt.events.length(), attempt.facts.steps()); step++) {
                Leaf leaf = row.leaf(attempt.events.dot(step)).orElse(null);
                if (leaf != null && isValue(leaf, row) && follows(leaf, attempt.facts, goneAt(step, row, clock))) {
                    going.add(leaf.dot());
                }
            }
        }
        return going;
    }

    /** The attempts whose leaf of this step has been here, and is gone. */
    private List<AttemptFacts> goneAt(int step, Row row, DotSet clock) {
        return attempts.stream()
                .filter(each -> clock.contains(each.events.dot(step))
                        && row.leaf(each.events.dot(step)).isEmpty())
                .map(Ranked::facts)
                .toList();
    }

    private static boolean follows(Leaf leaf, AttemptFacts own, List<AttemptFacts> gone) {
        // Unless it is kept, an attempt that a renewal has not seen expires before the one that it has seen.
        return gone.stream()
                .anyMatch(other -> other.isLike(own)
                        && other.rank().compareTo(own.rank()) >= 0
                        && (leaf.renewal() == null || (own.isKept() && other.isKept())));
    }

    /**
     * A share also holds other additions, and a head stands for other elements too. The clear marks of two attempts
     * delete different elements, and a sweep may have begun with either. A header or a page that merges with another
     * one holds bits of other writes, which that one may lack.
     */
    private static boolean isValue(Leaf leaf, Row row) {
        return !Addition.isCounter(leaf.path())
                && LargeCollections.headOf(leaf) == null
                && !PageLeaves.mergesWithAnother(leaf, row.leaves())
                && !mayHaveClearedAnother(leaf, row)
                && !LargeCollections.clearMarks(row).contains(leaf);
    }

    /** The write of a header may have cleared the pages of another one, which would then be read as zeros. */
    private static boolean mayHaveClearedAnother(Leaf header, Row row) {
        return PageLeaves.needsRows(header)
                && row.leaves().stream().filter(PageLeaves::needsRows).count() > 1;
    }

    /** The additions of each attempt that an attempt before it has made too. */
    public List<Cancels.Surplus> surplus() {
        List<Cancels.Surplus> surplus = new ArrayList<>();
        for (int index = 1; index < attempts.size(); index++) {
            Ranked attempt = attempts.get(index);
            for (AttemptFacts.Amount amount : attempt.facts.amounts()) {
                if (attempts.subList(0, index).stream().anyMatch(earlier -> hasAdded(earlier, attempt, amount))) {
                    surplus.add(new Cancels.Surplus(amount.path(), attempt.events.dot(amount.step()), amount.value()));
                }
            }
        }
        return surplus;
    }

    private static boolean hasAdded(Ranked earlier, Ranked attempt, AttemptFacts.Amount amount) {
        return earlier.facts.digest() == attempt.facts.digest()
                && earlier.facts.amounts().stream()
                        .anyMatch(each -> each.path().equals(amount.path()) && each.step() < earlier.events.length());
    }
}
