package io.dotkv.replication.strict;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.WaitingRequest;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.replication.strict.paxos.ProposerRoute;
import io.dotkv.replication.strict.paxos.StrictCall;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads and changes groups of strict keys. A <i>group</i> is the strict keys with the same tag in braces, such as
 * <code>{bank}ann</code> and <code>{bank}ben</code>. It is stored in one row, and the parameter {@code row} is the key
 * of that row. Each call is linearizable, and needs a majority of the group's replicas.
 *
 * <p>Any thread. Calls never block, and end by their deadline, in monotonic nanoseconds of this process.
 */
public final class StrictKeys {
    private final RequestPorts port;
    private final RandomSource random;
    private final Map<PartitionId, ProposerRoute> routes = new ConcurrentHashMap<>();
    private final ReceiptArchiver archiver = new ReceiptArchiver(this);

    public StrictKeys(RequestPorts port, RandomSource random) {
        this.port = port;
        this.random = random;
    }

    /** The present state of the group in a row. */
    public CompletionStage<Result<Chosen>> read(Key row, long deadlineNanos) {
        return call(new StrictCall(row, Transaction.READ, TransactionId.NONE, false, deadlineNanos));
    }

    /**
     * Reads a group at the proposer. Each earlier proposal is either part of the result or can no longer be chosen, so
     * only a new proposal can change the group afterwards.
     */
    public CompletionStage<Result<Chosen>> settle(Key row, long deadlineNanos) {
        return call(new StrictCall(row, Transaction.READ, TransactionId.NONE, true, deadlineNanos));
    }

    /**
     * Checks conditions at the proposer, which also returns a stamp for the key of each condition. A stamp is a number
     * that differs after each change of the key.
     */
    public CompletionStage<Result<Chosen>> stamp(Key row, Transaction read, long deadlineNanos) {
        return call(new StrictCall(row, read, TransactionId.NONE, true, deadlineNanos));
    }

    /** Applies a transaction at most once. */
    public CompletionStage<Result<Chosen>> write(Key row, Transaction transaction, long deadlineNanos) {
        return write(row, transaction, TransactionId.NONE, deadlineNanos);
    }

    /** Applies a transaction once for all calls with this id, unless the id is {@link TransactionId#NONE}. */
    public CompletionStage<Result<Chosen>> write(
            Key row, Transaction transaction, TransactionId id, long deadlineNanos) {
        // The deadline is capped, so that no attempt arrives after the receipt of an earlier attempt has expired.
        long nowNanos = port.clock().monotonicNanos();
        long leftNanos =
                Math.min(deadlineNanos - nowNanos, TimeUnit.MILLISECONDS.toNanos(TransactionId.KEEP_MILLIS) / 3);
        CompletionStage<Result<Chosen>> result =
                call(new StrictCall(row, transaction, id, false, nowNanos + leftNanos));
        if (!transaction.isRead()) {
            var _ = result.thenAccept(ended -> archiver.written(row, ended));
        }
        return result;
    }

    /**
     * Applies one of the two steps that archive the receipts of a group: copying them to a separate row, or then
     * removing them from the group's row. The step has no id, and may be applied more than once.
     */
    CompletionStage<Result<Chosen>> repeat(Key row, Transaction.ReceiptMove move, long deadlineNanos) {
        return call(new StrictCall(row, Transaction.of(move), TransactionId.NONE, false, deadlineNanos));
    }

    boolean hasRegions() {
        Topology topology = port.topology().get();
        return topology != null && topology.hasRegions();
    }

    private CompletionStage<Result<Chosen>> call(StrictCall call) {
        Function<String, Failure> refusal = port.admit(call.transaction().sizeBytes(), call.deadlineNanos());
        return refusal == null
                ? admitted(call)
                : WaitingRequest.after(
                        refusal.apply(call.subject()),
                        port,
                        call.transaction().sizeBytes(),
                        call.deadlineNanos(),
                        () -> admitted(call));
    }

    private CompletionStage<Result<Chosen>> admitted(StrictCall call) {
        PartitionId partition = Objects.requireNonNull(port.topology().get()).partitionOf(call.row());
        ProposerRoute route = route(partition);
        if (call.transaction().isRead()
                || call.transaction().move().isPresent()
                || !call.id().equals(TransactionId.NONE)) {
            return new PendingTransaction(call, partition, route, port).start();
        }
        StrictCall named = new StrictCall(call.row(), call.transaction(), route.open(), false, call.deadlineNanos());
        CompletionStage<Result<Chosen>> result = new PendingTransaction(named, partition, route, port).start();
        var _ = result.whenComplete((answer, cancelled) -> route.close(named.id()));
        return result;
    }

    ProposerRoute route(PartitionId partition) {
        return routes.computeIfAbsent(partition, first -> new ProposerRoute(fork()));
    }

    private synchronized RandomSource fork() {
        return random.fork();
    }

    /** A random name of 16 hexadecimal digits, which is unique for all practical purposes. */
    public String newName() {
        return HexFormat.of().toHexDigits(newNumber());
    }

    long newNumber() {
        return fork().nextLong();
    }

    RequestPorts port() {
        return port;
    }
}
