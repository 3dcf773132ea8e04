package io.dotkv.simulation.queue;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * One run of a script of a job queue. Lua needs threads and real time, so these scripts are written in Java. They are
 * started as {@code EVALSHA} starts a script, and call commands as {@code redis.call} does. Like those of BullMQ, they
 * declare the keys of the queue, but not those of a job.
 */
public final class JobScripts {

    /** How many active jobs a reaper looks at. That is far below the limits of postponed removals. */
    private static final int REAPED = 4;

    /** The scripts. Each has one argument. */
    enum Script {
        /** Draws an id, and stores a job with this data under it. Replies the id. */
        ADD,
        /** Takes the lock of this job for good, if it is free. Replies nil otherwise. */
        LOCK,
        /** Takes a job with one move, and locks it for so many milliseconds. Replies the job, or nil. */
        MOVE,
        /** The same with a pop, and a push some calls later. */
        POP,
        /** Finishes this job if it is still active. Replies 1 if so, and otherwise 0. */
        FINISH,
        /** Adds its argument to each of the keys of the queue, as to a set. */
        MARK,
        /** Adds a member to one set. Its argument is the key, a comma and the member. */
        MARK_ONE,
        /** Puts the oldest active jobs back if they have no lock. It ignores its argument. */
        REAP;

        String line(JobQueue queue, Object argument) {
            List<String> keys = queue.sharedKeys();
            return "EVALSHA " + this + " " + keys.size() + " " + String.join(" ", keys) + " " + queue.prefix() + " "
                    + argument;
        }
    }

    private final Session session;
    private final Keyspace keyspace;
    private final JobQueue queue;

    private JobScripts(Session session, Keyspace keyspace, JobQueue queue) {
        this.session = session;
        this.keyspace = keyspace;
        this.queue = queue;
    }

    /** Adds an {@code EVALSHA} that knows only these scripts. */
    public static void addTo(CommandTable table) {
        table.add(CommandSpec.program(
                "evalsha",
                -3,
                KeyPositions.counted(2),
                JobScripts::run,
                CommandSpec.Flag.SCRIPT,
                CommandSpec.Flag.NO_SCRIPT));
    }

    private static CompletionStage<Reply> run(Session session, Request request, Keyspace keyspace) {
        List<String> words = request.words().stream().map(JobScripts::textOf).toList();
        JobScripts run = new JobScripts(session, keyspace, new JobQueue(words.get(words.size() - 2)));
        return switch (Script.valueOf(words.get(1))) {
            case ADD -> run.add(words.getLast());
            case LOCK -> run.lock(words.getLast());
            case MOVE -> run.move(words.getLast());
            case POP -> run.pop(words.getLast());
            case FINISH -> run.finish(words.getLast());
            case MARK_ONE -> run.call("SADD " + words.getLast().replace(',', ' '));
            case REAP -> run.reap();
            case MARK -> run.callAll(run.queue.marking(words.getLast()), Reply.OK);
        };
    }

    private CompletionStage<Reply> add(String data) {
        return call("INCR " + queue.lastId()).thenCompose(id -> {
            String job = Long.toString(((Reply.Int) id).value());
            return callAll(
                    List.of(
                            "HSET " + queue.hashOf(job) + " " + JobQueue.DATA + " " + data,
                            "LPUSH " + queue.waiting() + " " + job),
                    id);
        });
    }

    private CompletionStage<Reply> lock(String job) {
        return call("EXISTS " + queue.lockOf(job))
                .thenCompose(locks -> locks.equals(Reply.of(0))
                        ? call("SET " + queue.lockOf(job) + " held")
                        : CompletableFuture.completedFuture(Reply.NIL));
    }

    private CompletionStage<Reply> move(String lockMillis) {
        return call("RPOPLPUSH " + queue.waiting() + " " + queue.active())
                .thenCompose(taken -> callAll(
                        taken instanceof Reply.Bulk(Bytes job) ? locking(textOf(job), lockMillis) : List.of(), taken));
    }

    private CompletionStage<Reply> pop(String lockMillis) {
        return call("RPOP " + queue.waiting()).thenCompose(taken -> {
            List<String> lines = new ArrayList<>();
            if (taken instanceof Reply.Bulk(Bytes job)) {
                lines.addAll(locking(textOf(job), lockMillis));
                lines.add("LPUSH " + queue.active() + " " + textOf(job));
            }
            return callAll(lines, taken);
        });
    }

    private List<String> locking(String job, String millis) {
        return List.of("SET " + queue.lockOf(job) + " held PX " + millis, "HINCRBY " + queue.hashOf(job) + " starts 1");
    }

    private CompletionStage<Reply> finish(String job) {
        return deactivateAnd(job, queue.finishing(job));
    }

    private CompletionStage<Reply> reap() {
        return call("LRANGE " + queue.active() + " -" + REAPED + " -1").thenCompose(oldest -> {
            CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.OK);
            for (Reply job : ((Reply.Items) oldest).items()) {
                last = last.thenCompose(_ -> reap(textOf(((Reply.Bulk) job).bytes())));
            }
            return last;
        });
    }

    private CompletionStage<Reply> reap(String job) {
        List<String> returning = List.of(
                "HINCRBY " + queue.hashOf(job) + " " + JobQueue.STALLS + " 1", "RPUSH " + queue.waiting() + " " + job);
        return call("EXISTS " + queue.lockOf(job))
                .thenCompose(locks -> locks.equals(Reply.of(0))
                        ? deactivateAnd(job, returning)
                        : CompletableFuture.completedFuture(Reply.of(0)));
    }

    /** Calls the commands only if the job was active. */
    private CompletionStage<Reply> deactivateAnd(String job, List<String> lines) {
        return call(queue.deactivating(job))
                .thenCompose(removed -> callAll(removed.equals(Reply.of(0)) ? List.of() : lines, removed));
    }

    private CompletionStage<Reply> callAll(List<String> lines, Reply result) {
        CompletionStage<Reply> last = CompletableFuture.completedFuture(result);
        for (String line : lines) {
            last = last.thenCompose(_ -> call(line));
        }
        return last.thenApply(_ -> result);
    }

    /** An error reply ends the script. */
    private CompletionStage<Reply> call(String line) {
        Request request =
                new Request(Stream.of(line.split(" ")).map(Bytes::utf8).toList());
        return session.call(keyspace, request).thenApply(Errors::orThrow);
    }

    private static String textOf(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }
}
