package io.dotkv.simulation.queue;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.queue.JobScripts.Script;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The producers, workers and reapers of one job queue. A producer adds jobs by a transaction. A worker takes one by a
 * blocking move or a script, and finishes it by a transaction or a script. Some workers drop their job, and a reaper's
 * script puts it back. Others take a job by {@code BRPOP}. The {@link JobLedger} has the rules.
 */
public final class JobHistory implements CommandHistory {

    /** Longer than the time after which a blocked client looks for the pushes of other nodes. */
    private static final String BLOCK_SECONDS = "1.3";

    private static final int MOST_LOCK_MILLIS = 2_000;
    private static final int JOBS_OF_LOOK = 6;
    private static final int JOBS_OF_LAST_READ = 40;

    /** The ways to take a job. The last word of each reply is the job, or nil. */
    private enum Take {
        BLMOVE,
        BRPOPLPUSH,
        MOVING_SCRIPT,
        POPPING_SCRIPT
    }

    /**
     * Where a queue is, and what it is promised.
     *
     * @param prefix of its keys
     * @param isAtomic whether its transactions, scripts and moves are atomic
     * @param hasOneOrder whether its programs run in one order if they have a home, also during faults
     * @param mostAtOnce how many jobs one transaction can add
     */
    public record Settings(int database, String prefix, boolean isAtomic, boolean hasOneOrder, int mostAtOnce) {}

    private final Settings settings;
    private final History history;
    private final JobQueue queue;
    private final JobLedger ledger;
    /** The jobs that workers have got, and are going to finish. */
    private final Queue<TrackedJob> held = new ArrayDeque<>();

    /**
     * @param isWhole whether each program that was sent from a time on is whole or absent in the end; it is asked then
     */
    public JobHistory(Settings settings, History history, LongPredicate isWhole) {
        this.settings = settings;
        this.history = history;
        this.queue = new JobQueue(settings.prefix);
        this.ledger = new JobLedger(queue, settings.isAtomic, settings.hasOneOrder, isWhole, history.excuses());
        queue.sharedKeys().forEach(key -> history.commanded(Key.of(key)));
    }

    @Override
    public Pipeline next(RandomSource random) {
        if (!held.isEmpty() && random.nextInt(2) == 0) {
            return random.nextInt(2) == 0 ? finishByScript(held.remove()) : finishByTransaction(held.remove(), random);
        }
        return switch (random.nextInt(settings.isAtomic ? 12 : 10)) {
            case 0, 1, 2 -> add(random.nextInt(8) == 0 ? 1 + random.nextInt(settings.mostAtOnce) : 1, random);
            case 3 -> takeSeveral(1 + random.nextInt(MOST_LOCK_MILLIS));
            case 4, 5, 6 -> take(Take.values()[random.nextInt(Take.values().length)], random);
            case 7, 8 -> new Pipeline(settings.database, List.of(Script.REAP.line(queue, 0)), _ -> {});
            case 9 -> settings.database == 0 ? pop() : take(Take.BLMOVE, random);
            default ->
                read(ledger.jobs().reversed().stream().limit(JOBS_OF_LOOK).toList(), false);
        };
    }

    private Pipeline add(int count, RandomSource random) {
        List<TrackedJob> jobs = Stream.generate(ledger::newJob).limit(count).toList();
        List<String> lines = new ArrayList<>();
        for (TrackedJob job : jobs) {
            history.commanded(Key.of(queue.hashOf(job.name)));
            history.commanded(Key.of(queue.lockOf(job.name)));
            job.adding.sent();
            job.sentNanos = history.nowNanos();
            lines.add("HSET " + queue.hashOf(job.name) + " " + JobQueue.DATA + " " + job.name);
        }
        lines.add("LPUSH " + queue.waiting() + " "
                + jobs.stream().map(job -> job.name).collect(Collectors.joining(" ")));
        return new Pipeline(
                settings.database,
                transaction(lines, random),
                answer -> jobs.forEach(job -> note(job.adding, answer.ending())));
    }

    private Pipeline take(Take take, RandomSource random) {
        String lists = queue.waiting() + " " + queue.active();
        int lockMillis = 1 + random.nextInt(MOST_LOCK_MILLIS);
        boolean isDropped = random.nextInt(4) == 0;
        String line = switch (take) {
            case BLMOVE -> "BLMOVE " + lists + " RIGHT LEFT " + BLOCK_SECONDS;
            case BRPOPLPUSH -> "BRPOPLPUSH " + lists + " " + BLOCK_SECONDS;
            case MOVING_SCRIPT -> Script.MOVE.line(queue, lockMillis);
            case POPPING_SCRIPT -> Script.POP.line(queue, lockMillis);
        };
        return new Pipeline(settings.database, List.of(line), answer -> {
            jobIn(answer).ifPresent(job -> {
                job.takes++;
                if (!isDropped) {
                    held.add(job);
                }
            });
        });
    }

    /** A pipeline of scripts. After any error, the worker drops all its jobs. */
    private Pipeline takeSeveral(int lockMillis) {
        List<String> lines = List.of(Script.MOVE.line(queue, lockMillis), Script.POP.line(queue, lockMillis));
        return new Pipeline(settings.database, lines, answer -> {
            for (String word : answer.words()) {
                if (answer.isDone() && !word.equals(PipelineAnswer.NIL)) {
                    ledger.shown(word).ifPresent(job -> {
                        job.takes++;
                        held.add(job);
                    });
                }
            }
        });
    }

    /** As Sidekiq does. The strict database is left out, because there a node that dies can lose the job. */
    private Pipeline pop() {
        int number = ledger.popSent();
        return new Pipeline(
                settings.database,
                List.of("BRPOP " + queue.waiting() + " " + BLOCK_SECONDS),
                answer -> jobIn(answer).ifPresent(job -> {
                    job.takes++;
                    job.pops++;
                    job.firstPop = Math.min(job.firstPop, number);
                }),
                answer -> jobIn(answer)
                        .ifPresent(job -> job.poppedNanos = Math.min(job.poppedNanos, history.nowNanos())));
    }

    private Optional<TrackedJob> jobIn(PipelineAnswer answer) {
        return answer.isDone() && !answer.words().getLast().equals(PipelineAnswer.NIL)
                ? ledger.shown(answer.words().getLast())
                : Optional.empty();
    }

    private Pipeline finishByScript(TrackedJob job) {
        job.finishing.sent();
        return new Pipeline(settings.database, List.of(Script.FINISH.line(queue, job.name)), answer -> {
            boolean wasNotActive = answer.words().equals(List.of("0"));
            note(job.finishing, wasNotActive ? PipelineAnswer.Ending.NOT_APPLIED : answer.ending());
        });
    }

    private Pipeline finishByTransaction(TrackedJob job, RandomSource random) {
        List<String> lines = new ArrayList<>(List.of(queue.deactivating(job.name)));
        lines.addAll(queue.finishing(job.name));
        job.finishing.sent();
        return new Pipeline(settings.database, transaction(lines, random), answer -> {
            note(job.finishing, answer.ending());
            job.mayBeFinishedInPart |= answer.ending() == PipelineAnswer.Ending.UNKNOWN;
        });
    }

    /** With a request that is no command on one key, a transaction stages its changes as a script does. */
    static List<String> transaction(List<String> lines, RandomSource random) {
        List<String> all = new ArrayList<>(List.of("MULTI"));
        all.addAll(lines);
        all.addAll(random.nextInt(2) == 0 ? List.of("UNWATCH", "EXEC") : List.of("EXEC"));
        return all;
    }

    private void note(TrackedJob.Step step, PipelineAnswer.Ending ending) {
        switch (ending) {
            case DONE -> step.acknowledged(history.nowNanos());
            case NOT_APPLIED -> step.notApplied();
            case UNKNOWN -> {}
        }
    }

    private Pipeline read(List<TrackedJob> jobs, boolean isLast) {
        // The last reads begin after all answers, but can do so in the same instant.
        long beganNanos = isLast ? Long.MAX_VALUE : history.nowNanos();
        return new Pipeline(settings.database, QueueSnapshot.lines(queue, jobs), answer -> {
            if (answer.isDone()) {
                QueueSnapshot snapshot = QueueSnapshot.of(answer, jobs);
                ledger.judge(snapshot, jobs, beganNanos);
                if (isLast) {
                    ledger.judgeTakes(snapshot, jobs);
                }
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        return Lists.partition(ledger.jobs(), JOBS_OF_LAST_READ).stream()
                .map(jobs -> read(jobs, true))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        return ledger.violation();
    }
}
