package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Collects the scripts that would wait for the latches of a running {@link ScriptBatch}, so that they form the next
 * one. The queue isolates nothing: only latches do. Any thread.
 */
final class ScriptQueue {
    /** After this time a script stops waiting here, and waits for its latches, which has a deadline. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AvailableDatabase database;

    /** The scripts behind each running batch, under each group of keys that the batch names. */
    private final Map<Bytes, Line> lines = new HashMap<>();

    private static final class Line {
        final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    }

    private static final class Waiting {
        final QueuedScripts scripts;
        Scheduler.Cancellable patience = () -> {};

        Waiting(QueuedScripts scripts) {
            this.scripts = scripts;
        }
    }

    ScriptQueue(AvailableDatabase database) {
        this.database = database;
    }

    /** On the scheduler of the scripts' caller. */
    void add(QueuedScripts scripts) {
        Line line = new Line();
        synchronized (this) {
            for (Bytes group : scripts.groups().sequencedKeySet()) {
                Line busy = lines.get(group);
                if (busy != null) {
                    busy.waiting.addLast(waitIn(busy, scripts));
                    return;
                }
            }
            occupy(line, scripts);
        }
        run(line, List.of(scripts));
    }

    private Waiting waitIn(Line line, QueuedScripts scripts) {
        Waiting waiting = new Waiting(scripts);
        waiting.patience = scripts.caller().scheduler().schedule(() -> leave(line, waiting), PATIENCE_NANOS);
        return waiting;
    }

    private synchronized void leave(Line line, Waiting impatient) {
        while (line.waiting.contains(impatient)) {
            beginNext(line, new Line());
        }
    }

    private void occupy(Line line, QueuedScripts scripts) {
        scripts.groups().sequencedKeySet().forEach(group -> lines.putIfAbsent(group, line));
    }

    private void run(Line line, List<QueuedScripts> batch) {
        var _ = new ScriptBatch(database, batch).run().thenAccept(notBegun -> ended(line, batch, notBegun));
    }

    private synchronized void ended(Line line, List<QueuedScripts> batch, List<QueuedScripts> notBegun) {
        batch.forEach(each -> each.groups().sequencedKeySet().forEach(group -> lines.remove(group, line)));
        notBegun.reversed().forEach(each -> line.waiting.addFirst(waitIn(line, each)));
        if (!line.waiting.isEmpty()) {
            beginNext(line, line);
        }
    }

    /** Makes a batch of the first scripts of a line, behind which the line {@code behind} waits. */
    private void beginNext(Line from, Line behind) {
        QueuedScripts first = from.waiting.getFirst().scripts;
        List<QueuedScripts> batch = new ArrayList<>();
        int scripts = 0;
        do {
            Waiting next = from.waiting.removeFirst();
            next.patience.cancel();
            occupy(behind, next.scripts);
            batch.add(next.scripts);
            scripts += next.scripts.scripts().size();
        } while (!from.waiting.isEmpty()
                && scripts < Database.MAX_SCRIPTS
                && first.caller().hasUserOf(from.waiting.getFirst().scripts.caller()));
        first.caller().scheduler().execute(() -> run(behind, batch));
    }
}
