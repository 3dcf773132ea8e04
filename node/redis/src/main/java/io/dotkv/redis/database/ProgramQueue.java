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
 * Collects the scripts and transactions that would wait for the latches of a running {@link SharedRun}, so that they
 * form the next one. Programs with several homes share no run, and leave the queue one by one. So the homes have only
 * one waiting program of each node for a key, with its renewals and probes. The queue isolates nothing: only latches
 * do. Any thread.
 */
final class ProgramQueue {
    /**
     * After this time a program stops waiting here, and waits for its latches, which has a deadline. One with several
     * homes has the time of a command instead, because each program before it needs several round trips.
     */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AvailableDatabase database;

    /** The programs behind each run, under each group of keys that the run names. */
    private final Map<Bytes, Line> lines = new HashMap<>();

    private static final class Line {
        final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    }

    private static final class Waiting {
        final QueuedPrograms programs;
        Scheduler.Cancellable patience = () -> {};

        Waiting(QueuedPrograms programs) {
            this.programs = programs;
        }
    }

    ProgramQueue(AvailableDatabase database) {
        this.database = database;
    }

    /** On the scheduler of the programs' caller. */
    void add(QueuedPrograms programs) {
        Line line = new Line();
        synchronized (this) {
            for (Bytes group : programs.groups().sequencedKeySet()) {
                Line busy = lines.get(group);
                if (busy != null) {
                    busy.waiting.addLast(waitIn(busy, programs));
                    return;
                }
            }
            occupy(line, programs);
        }
        run(line, List.of(programs));
    }

    private Waiting waitIn(Line line, QueuedPrograms programs) {
        Waiting waiting = new Waiting(programs);
        long nanos = hasHome(programs) ? PATIENCE_NANOS : database.timeoutNanos();
        waiting.patience = programs.caller().scheduler().schedule(() -> leave(line, waiting), nanos);
        return waiting;
    }

    private boolean hasHome(QueuedPrograms programs) {
        return database.hasHome(programs.programs().getFirst().scope());
    }

    private synchronized void leave(Line line, Waiting impatient) {
        while (line.waiting.contains(impatient)) {
            beginNext(line, new Line());
        }
    }

    private void occupy(Line line, QueuedPrograms programs) {
        programs.groups().sequencedKeySet().forEach(group -> lines.putIfAbsent(group, line));
    }

    private void run(Line line, List<QueuedPrograms> members) {
        var _ = new SharedRun(database, members).run().thenAccept(notBegun -> ended(line, members, notBegun));
    }

    private synchronized void ended(Line line, List<QueuedPrograms> members, List<QueuedPrograms> notBegun) {
        members.forEach(each -> each.groups().sequencedKeySet().forEach(group -> lines.remove(group, line)));
        notBegun.reversed().forEach(each -> line.waiting.addFirst(waitIn(line, each)));
        if (!line.waiting.isEmpty()) {
            beginNext(line, line);
        }
    }

    /** Makes a run of the first programs of a line, behind which the line {@code behind} waits. */
    private void beginNext(Line from, Line behind) {
        QueuedPrograms first = from.waiting.getFirst().programs;
        List<QueuedPrograms> members = new ArrayList<>();
        int programs = 0;
        do {
            Waiting next = from.waiting.removeFirst();
            next.patience.cancel();
            occupy(behind, next.programs);
            members.add(next.programs);
            programs += next.programs.programs().size();
        } while (!from.waiting.isEmpty()
                && programs < Database.MAX_SCRIPTS
                && mayShareRun(first, from.waiting.getFirst().programs));
        first.caller().scheduler().execute(() -> run(behind, members));
    }

    private boolean mayShareRun(QueuedPrograms first, QueuedPrograms next) {
        return first.caller().hasUserOf(next.caller()) && hasHome(first) && hasHome(next);
    }
}
