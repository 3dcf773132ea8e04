package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
        final boolean hadHome;
        Line line;
        Scheduler.Cancellable patience = () -> {};

        Waiting(QueuedPrograms programs, boolean hadHome, Line line) {
            this.programs = programs;
            this.hadHome = hadHome;
            this.line = line;
        }
    }

    ProgramQueue(AvailableDatabase database) {
        this.database = database;
    }

    /** On the scheduler of the programs' caller. */
    void add(QueuedPrograms programs) {
        Line line = new Line();
        synchronized (this) {
            Line busy = lineOf(programs);
            if (busy != null) {
                busy.waiting.addLast(waitIn(busy, programs));
                return;
            }
            occupy(line, programs);
        }
        run(line, List.of(programs));
    }

    private @Nullable Line lineOf(QueuedPrograms programs) {
        for (Bytes group : programs.groups().sequencedKeySet()) {
            Line busy = lines.get(group);
            if (busy != null) {
                return busy;
            }
        }
        return null;
    }

    private Waiting waitIn(Line line, QueuedPrograms programs) {
        Waiting waiting = new Waiting(programs, hasHome(programs), line);
        long nanos = waiting.hadHome ? PATIENCE_NANOS : database.timeoutNanos();
        waiting.patience = programs.caller().scheduler().schedule(() -> leave(waiting), nanos);
        return waiting;
    }

    private boolean hasHome(QueuedPrograms programs) {
        return database.hasHome(programs.programs().getFirst().scope());
    }

    /** The earlier programs leave with it, except for those with several homes. */
    private synchronized void leave(Waiting impatient) {
        Line line = impatient.line;
        List<Waiting> staying = take(line, each -> !each.hadHome && !each.equals(impatient));
        while (line.waiting.contains(impatient)) {
            beginNext(line, new Line());
        }
        staying.reversed().forEach(line.waiting::addFirst);
    }

    private static List<Waiting> take(Line line, Predicate<Waiting> test) {
        List<Waiting> taken = line.waiting.stream().filter(test).toList();
        line.waiting.removeIf(test);
        return taken;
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
            take(line, each -> !each.hadHome && !line.equals(lineOf(each.programs)))
                    .forEach(this::requeue);
        }
    }

    /** A program that names no key of the run before it waits behind another run, or begins. */
    private void requeue(Waiting waiting) {
        Line busy = lineOf(waiting.programs);
        waiting.line = busy == null ? new Line() : busy;
        waiting.line.waiting.addLast(waiting);
        if (busy == null) {
            beginNext(waiting.line, waiting.line);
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
