package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls the keys of many lines in few calls.  Any thread.
 */
final class LinePolls {
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Map<Asker, List<Poll>> gathered = new HashMap<>();

    private record Asker(int database, String user) {}

    private record Poll(List<Command> looks, Consumer<Boolean> onEnd) {}

    /** @param onEnd is told whether all these looks have found nothing */
    synchronized void add(Waiter first, int database, List<Command> looks, Consumer<Boolean> onEnd) {
        Asker asker = new Asker(database, first.user());
        List<Poll> polls = gathered.computeIfAbsent(asker, _ -> new ArrayList<>());
        polls.add(new Poll(looks, onEnd));
        if (polls.size() == 1) {
            var _ = first.scheduler().schedule(() -> poll(first, take(asker)), GATHER_NANOS);
        }
    }

    private synchronized List<Poll> take(Asker asker) {
        return Objects.requireNonNull(gathered.remove(asker));
    }

    private static void poll(Waiter first, List<Poll> polls) {
        var _ = first.findEmpty(
                        polls.stream().flatMap(each -> each.looks.stream()).toList())
                .thenAccept(empty -> polls.forEach(each -> each.onEnd.accept(empty.containsAll(each.looks))));
    }
}
