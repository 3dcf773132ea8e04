package io.dotkv.simulation.history;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows a value that is gone to what has ended it. A write is a <i>successor</i> of another if one of its attempts
 * has seen and replaced an attempt of the other. Only clients' writes are successors, so what replicas remove by
 * themselves explains nothing.
 */
public record Successors(History history) {
    /**
     * How a value is lost among these leaves. It is not if it shows, or if a chain of successors leads to a value that
     * shows, a delete or an expiry, and that write was not over before the first attempt of the value ran.
     */
    public Optional<String> lossOf(Key key, Dot dot, Collection<Leaf> shown) {
        return history.issue(key, dot)
                .filter(value ->
                        !(value.isOfPlainValue() && history.isDeleted(key, dot)) && !isShownOrReplaced(value, shown))
                .flatMap(value -> follow(value, shown));
    }

    private boolean isShownOrReplaced(IssuedDot value, Collection<Leaf> shown) {
        for (Leaf leaf : shown) {
            Optional<IssuedDot> issue = history.issue(value.key(), leaf.dot());
            if (leaf.dot().equals(value.dot()) || (issue.isPresent() && history.replaces(issue.get(), value))) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> follow(IssuedDot value, Collection<Leaf> shown) {
        List<IssuedDot> own = history.attemptsOf(value);
        List<IssuedDot> chain = new ArrayList<>(own);
        Set<String> writes = new LinkedHashSet<>(List.of(value.requestId()));
        Set<String> earlyEnds = new LinkedHashSet<>();
        for (int at = 0; at < chain.size(); at++) {
            IssuedDot attempt = chain.get(at);
            if (isEnd(attempt, value, shown)) {
                if (history.attemptsOf(attempt).getLast().nanos()
                        >= own.getFirst().nanos()) {
                    return Optional.empty();
                }
                earlyEnds.add(attempt.requestId());
            }
            for (IssuedDot next : history.of(value.key())) {
                if (history.replaces(next, attempt) && writes.add(next.requestId())) {
                    chain.addAll(history.attemptsOf(next));
                }
            }
        }
        if (earlyEnds.isEmpty()) {
            return Optional.of("its successors " + writes + " lead to no value, delete or expiry");
        }
        if (chain.stream().anyMatch(earlier -> own.stream().anyMatch(earlier::isTakenForLaterThan))) {
            history.excuses().use(Excuse.WRONG_CLOCK, value.requestId());
            return Optional.empty();
        }
        return Optional.of("its successors " + writes + " lead only to " + earlyEnds + ", which ran before it");
    }

    private boolean isEnd(IssuedDot attempt, IssuedDot value, Collection<Leaf> shown) {
        Bytes path = value.written().getFirst().path();
        return history.showsValueOf(value.key(), shown, attempt.dot())
                || attempt.written().stream().noneMatch(leaf -> leaf.path().equals(path) && leaf.expiresMillis() == 0);
    }
}
