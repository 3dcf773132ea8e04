package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.ExportCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A call of {@link PartitionFlush} commands. It lists one page of their partitions, off the thread of the shard. It
 * then runs a {@code DEL} for each key under its own ticket and epoch, and sums up the replies for each partition.
 *
 * <p>Each flush command stays behind the deletes of its partition. So the reply for a partition without keys also
 * relies on the home's term there.
 */
public final class FlushCall {
    private static final int PAGE_KEYS = 1_000;

    private static final Outcome<List<Execution>> DECLINED =
            Outcome.done(List.of(Execution.unchanged(PartitionFlush.DECLINED)));

    private final StorageState state;
    private final Requests.Execute call;
    private final Runner runner;
    private final int database;
    private final SortedMap<PartitionId, KeyRequest> flushes = new TreeMap<>();
    private final List<KeyRequest> steps = new ArrayList<>();

    /** Runs commands as {@link CommandCalls#queue} does. */
    @FunctionalInterface
    public interface Runner {
        CompletionStage<Outcome<List<Execution>>> run(Requests.Execute call, UnaryOperator<List<Execution>> summary);
    }

    /** Takes the first commands of a call, as far as this storage is their home and their partitions ascend. */
    public FlushCall(StorageState state, Requests.Execute call, Runner runner) {
        this.runner = runner;
        this.state = state;
        this.call = call;
        this.database = DatabaseKeys.databaseOf(call.requests().getFirst().key());
        for (KeyRequest request : call.requests()) {
            PartitionId partition = state.partitionOf(request.key());
            if (!PartitionFlush.is(request)
                    || DatabaseKeys.databaseOf(request.key()) != database
                    || !(flushes.isEmpty() || partition.compareTo(flushes.lastKey()) > 0)
                    || !(CommandTask.find(state, call, request.key()) instanceof StorageState.Found)) {
                break;
            }
            flushes.put(partition, request);
        }
    }

    /**
     * @param pages reads a page that has all acknowledged writes
     * @param check tells whether the page may lack a key that a program has deleted, and could still restore
     */
    public CompletionStage<Outcome<List<Execution>>> start(
            Function<Requests.Scan, CompletionStage<Outcome<RowPage>>> pages, ExportCheck check) {
        if (flushes.isEmpty()) {
            return runner.run(call, UnaryOperator.identity());
        }
        return pages.apply(scan())
                .thenCompose(listed -> listed instanceof Outcome.Done<RowPage>(RowPage page)
                        ? check.heldBack(flushes.keySet(), false)
                                .thenCompose(held -> held.isEmpty() && plan(page)
                                        ? delete()
                                        : CompletableFuture.completedFuture(DECLINED))
                        : CompletableFuture.completedFuture(listed.map(_ -> List.of())));
    }

    private Requests.Scan scan() {
        KeyRequest first = call.requests().getFirst();
        return new Requests.Scan(
                call.placement(),
                PartitionFlush.beginsBehindKey(first) ? first.key().bytes() : Bytes.EMPTY,
                DatabaseKeys.prefix(database),
                PAGE_KEYS,
                flushes.keySet(),
                call.deadlineNanos(),
                ScanRange.ALL,
                call.mode().has(Requests.Execute.Option.LOCAL),
                ScanMode.WALK);
    }

    /** Returns false if a client of gRPC has written a name that is too long for a command. */
    private boolean plan(RowPage page) {
        SortedMap<PartitionId, KeyRequest> rest = new TreeMap<>(flushes);
        for (RowPage.KeyedRow row : page.rows()) {
            Key key = row.key();
            if (key.bytes().length() - DatabaseKeys.prefix(database).length() > Key.MAX_STRICT_BYTES) {
                return false;
            }
            PartitionId partition = state.partitionOf(key);
            while (!rest.firstKey().equals(partition)) {
                steps.add(rest.pollFirstEntry().getValue());
            }
            steps.add(Command.of(Verbs.DEL, key));
        }
        if (page.last()) {
            steps.addAll(rest.values());
        }
        return true;
    }

    /** A coordinator would catch up on the expiry of the wrong key, since it does not know which one is meant. */
    private CompletionStage<Outcome<List<Execution>>> delete() {
        Requests.Execute deletes = new Requests.Execute(
                call.placement(), steps, call.id(), 0, 0, call.mode(), call.deadlineNanos(), call.ticket());
        return runner.run(deletes, this::summaryOf)
                .thenApply(outcome -> outcome instanceof Outcome.Refused<List<Execution>>(Refusal refusal)
                                && refusal.cause() == Refusal.Cause.MAY_LACK_EXPIRY
                        ? DECLINED
                        : outcome);
    }

    /** One execution for each partition that the first steps have reached. */
    private List<Execution> summaryOf(List<Execution> done) {
        List<Execution> summary = new ArrayList<>();
        boolean hasWritten = false;
        boolean hasFailed = false;
        for (int at = 0; at < done.size(); at++) {
            hasWritten |= done.get(at).hasWritten();
            hasFailed |= done.get(at).reply() instanceof Reply.Failed;
            boolean isEnd = PartitionFlush.is(steps.get(at));
            if (isEnd || at == done.size() - 1) {
                Reply reply = hasFailed
                        ? PartitionFlush.DECLINED
                        : isEnd
                                ? PartitionFlush.DONE
                                : Reply.of(DatabaseKeys.nameOf(steps.get(at).key()));
                summary.add(hasWritten ? Execution.folded(reply, Executed.Effect.CHANGED) : Execution.unchanged(reply));
                hasWritten = false;
            }
        }
        return summary;
    }
}
