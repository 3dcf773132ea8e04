package io.dotkv.storage.api.strict;

import io.dotkv.kernel.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The calls that wait at a replica until the row of a group changes. Any thread. Times are monotonic. */
public final class GroupWaits {
    private final Set<Wait> waiting = new LinkedHashSet<>();

    private record Wait(Key row, long untilNanos, CompletableFuture<Boolean> end) {}

    /** Completes at the next change of a row, or soon after a time. To end the wait earlier, complete it. */
    public synchronized CompletableFuture<Boolean> next(Key row, long untilNanos) {
        Wait wait = new Wait(row, untilNanos, new CompletableFuture<>());
        waiting.add(wait);
        var _ = wait.end.whenComplete((ended, failure) -> remove(wait));
        return wait.end;
    }

    /** Readers see new states of these rows. */
    public void changed(Set<Key> rows) {
        if (!rows.isEmpty()) {
            end(wait -> rows.contains(wait.row));
        }
    }

    /** Ends the waits whose time is over. Called about once a second. */
    public void endDue(long nowNanos) {
        end(wait -> nowNanos - wait.untilNanos >= 0);
    }

    /** The replica will change no more. */
    public void endAll() {
        end(wait -> true);
    }

    private void end(Predicate<Wait> isOver) {
        select(isOver).forEach(wait -> wait.end.complete(true));
    }

    private synchronized List<Wait> select(Predicate<Wait> isOver) {
        return waiting.isEmpty() ? List.of() : waiting.stream().filter(isOver).toList();
    }

    private synchronized void remove(Wait wait) {
        waiting.remove(wait);
    }
}
