package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Carries out the operations of clients on strict keys. A result has only the keys that its operation names. */
public final class StrictOperations {

    private final StrictKeys keys;
    private final Replication rows;
    private final StrictScan scans;
    private final Sequences sequences;

    public StrictOperations(StrictKeys keys, Replication rows) {
        this.keys = keys;
        this.rows = rows;
        this.scans = new StrictScan(keys, rows);
        this.sequences = new Sequences(keys);
    }

    /** Any thread. */
    public CompletionStage<?> begin(Principal caller, StrictOperation<?> operation) {
        return switch (operation) {
            case StrictOperation.Get(Bytes key, long deadlineNanos) ->
                read(KeySpace.KEYS.row(KeySpace.groupOf(key)), key, deadlineNanos);
            case StrictOperation.ReadFunctions read
            when read.isLocal() && keys.hasRegions() -> readFunctionsLocally(read.deadlineNanos());
            case StrictOperation.ReadFunctions read -> read(FunctionCatalog.ROW, Bytes.EMPTY, read.deadlineNanos());
            case StrictOperation.WriteFunctions write -> writeFunctions(write);
            case StrictOperation.Transact transact -> transact(caller, transact);
            case StrictOperation.ScanGroups scan ->
                scans.page(scan.prefix(), scan.token(), scan.after(), scan.groups(), scan.deadlineNanos());
            case StrictOperation.Next next ->
                sequences.next(next.name(), next.count(), next.cache(), next.after(), next.deadlineNanos());
        };
    }

    private CompletionStage<Result<StrictOperation.Entry>> read(Key row, Bytes key, long deadlineNanos) {
        var read = keys.read(row, deadlineNanos);
        return Result.cancelling(read, read.thenApply(result -> result.map(chosen -> entry(chosen, key))));
    }

    /** A plain read of the row, which a replica also answers while it takes no part in strict keys. */
    private CompletionStage<Result<StrictOperation.Entry>> readFunctionsLocally(long deadlineNanos) {
        var read = rows.read(new Operation.Read(FunctionCatalog.ROW, Consistency.LOCAL_QUORUM, deadlineNanos));
        return Result.cancelling(read, read.thenApply(result -> result.flatMap(StrictOperations::newestCatalog)));
    }

    private static Result<StrictOperation.Entry> newestCatalog(PlainValues row) {
        try {
            Optional<Proposal> newest = Proposal.newestOf(row.values());
            return new Result.Done<>(new StrictOperation.Entry(
                    Bytes.EMPTY, newest.flatMap(each -> each.group().entry(Bytes.EMPTY))));
        } catch (MalformedException e) {
            return new Result.NotApplied<>(
                    FailureMessages.unknownType("The read of the functions", String.valueOf(e.getMessage())));
        }
    }

    private CompletionStage<Result<Boolean>> writeFunctions(StrictOperation.WriteFunctions write) {
        Transaction.Change change = write.catalog().libraries().isEmpty()
                ? new Transaction.Delete(Bytes.EMPTY)
                : new Transaction.Put(Bytes.EMPTY, write.catalog().encode(), 0);
        Transaction replace = Transaction.of(change, new Transaction.HasVersion(Bytes.EMPTY, write.version()));
        return told(
                keys.write(FunctionCatalog.ROW, replace, write.deadlineNanos()),
                chosen -> switch (chosen.receipt().orElseThrow().status()) {
                    case APPLIED -> new Result.Done<>(true);
                    case CONDITION_FAILED -> new Result.Done<>(false);
                    case GROUP_FULL, NOT_A_NUMBER, OUT_OF_BOUNDS -> impossible("the libraries are too large");
                });
    }

    /** A write as its client is told of it. Only two reasons mean that it may have been applied. */
    public static <T, R> CompletionStage<Result<R>> told(
            CompletionStage<Result<T>> write, Function<T, Result<R>> convert) {
        return Result.cancelling(
                write,
                write.thenApply(result -> result instanceof Result.Unknown<T>(Failure failure)
                                && failure.reason() != Failure.Reason.DEADLINE
                        ? new Result.Unknown<>(new Failure(Failure.Reason.LEVEL_LOST, failure.message()))
                        : result.flatMap(convert)));
    }

    private CompletionStage<Result<StrictOperation.Verdict>> transact(
            Principal caller, StrictOperation.Transact transact) {
        Transaction transaction = transact.transaction();
        List<Bytes> groups = transact.groups();
        if (groups.size() != 1) {
            return Result.refused(new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "The strict write was not applied: its keys are not of one group."));
        }
        TransactionId id = transact.requestId().isEmpty() || transaction.isRead()
                ? TransactionId.NONE
                : TransactionId.of(transact.requestId()).ofUser(caller.name());
        Key row = KeySpace.KEYS.row(groups.getFirst());
        return told(
                transact.asksStamps()
                        ? keys.stamp(row, transaction, transact.deadlineNanos())
                        : keys.write(row, transaction, id, transact.deadlineNanos()),
                chosen -> verdict(transact, chosen));
    }

    private static Result<StrictOperation.Verdict> verdict(StrictOperation.Transact transact, Chosen chosen) {
        Receipt receipt = chosen.receipt().orElse(null);
        if (receipt != null && receipt.isApplied()) {
            return new Result.Done<>(
                    new StrictOperation.Verdict(receipt.status(), receipt.version(), receipt.numbers(), List.of()));
        }
        Receipt.Status status = receipt != null
                ? receipt.status()
                : chosen.group().holds(transact.transaction().conditions())
                        ? Receipt.Status.APPLIED
                        : Receipt.Status.CONDITION_FAILED;
        return switch (status) {
            case APPLIED, CONDITION_FAILED, OUT_OF_BOUNDS ->
                new Result.Done<>(new StrictOperation.Verdict(
                        status,
                        0,
                        transact.asksStamps() ? chosen.stamps() : List.of(),
                        transact.shown().stream().map(key -> entry(chosen, key)).toList()));
            case NOT_A_NUMBER -> impossible("the value is not a decimal number of 64 bits");
            case GROUP_FULL ->
                impossible("a group holds at most " + Group.MAX_KEYS + " keys and " + Group.MAX_BYTES + " bytes");
        };
    }

    private static StrictOperation.Entry entry(Chosen chosen, Bytes key) {
        return new StrictOperation.Entry(key, chosen.group().entry(key));
    }

    private static <T> Result<T> impossible(String why) {
        return new Result.NotApplied<>(
                new Failure(Failure.Reason.CHANGE_IMPOSSIBLE, "The strict write was not applied: " + why + "."));
    }
}
