package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Topology;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Completes the row of a key whose string has pages in element rows: it reads those at the same level, and puts a plain
 * value in place of the header.
 *
 * <p>One step at a time; answers come on any thread.
 */
public final class StringRead {
    /** So often the key is read again, because its string was replaced while the pages were read. */
    private static final int MAX_RESTARTS = 8;

    private final Operation.Read read;
    private final RequestPorts port;
    private final Function<Operation.Read, CompletionStage<Result<JoinedRow>>> rows;
    private int restarts;

    /** @param rows reads a row as it is stored */
    public StringRead(
            Operation.Read read, RequestPorts port, Function<Operation.Read, CompletionStage<Result<JoinedRow>>> rows) {
        this.read = read;
        this.port = port;
        this.rows = rows;
    }

    /** Reads the key, and then the pages that it needs. */
    public CompletionStage<Result<JoinedRow>> start() {
        CompletionStage<Result<JoinedRow>> first = rows.apply(read);
        return Result.cancelling(first, Result.then(first, this::complete));
    }

    /** @param stored the row of the key, which was just read */
    public CompletionStage<Result<JoinedRow>> complete(JoinedRow stored) {
        long wallMillis = port.clock().wallMillis();
        JoinedRow owner = stored.liveAt(wallMillis);
        if (!PageLeaves.needRows(owner.row().leaves())) {
            return Result.done(owner);
        }
        StringAssembly strings = new StringAssembly(owner.row().leaves());
        if (strings.longestBytes() > PagedString.MAX_WHOLE_BYTES) {
            return Result.refused(new Failure(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    FailureMessages.subject(read) + " was not answered: its string has " + strings.longestBytes()
                            + " bytes, and a value has at most 16 MiB. Read it with GETRANGE at the Redis port."));
        } else if (strings.lacksPages(owner.row().context())) {
            return Result.refused(new Failure(
                    Failure.Reason.TOO_FEW_REPLICAS,
                    FailureMessages.subject(read)
                            + " was not answered: pages of its string are still on their way to the replicas. Retry."));
        }
        Function<String, Failure> refusal = port.admit(strings.sizeBytes(), read.deadlineNanos());
        if (refusal != null) {
            return Result.refused(refusal.apply(FailureMessages.subject(read)));
        }
        CompletionStage<Result<Boolean>> isWhole = gather(owner, strings, wallMillis)
                .whenComplete((_, _) -> {
                    port.admission().leave(strings.sizeBytes());
                    port.admission().done();
                });
        return Result.then(
                isWhole,
                whole -> whole
                        ? Result.done(new JoinedRow(
                                new Row(strings.leaves(), owner.row().context()), owner.answeredBy()))
                        : restart());
    }

    /** Gives false if the pages were deleted meanwhile. */
    private CompletionStage<Result<Boolean>> gather(JoinedRow owner, StringAssembly strings, long wallMillis) {
        ElementRows pages = new ElementRows(read.key(), Kind.STRING);
        CompletionStage<Result<Boolean>> added = Result.then(live(pages, wallMillis), live -> {
            Topology topology = Objects.requireNonNull(port.topology().get());
            return add(new ElementScan(topology, pages, owner, live, read), Bytes.EMPTY, strings);
        });
        return Result.then(
                Result.then(added, _ -> live(pages, wallMillis)), live -> Result.done(!strings.isOutdatedBy(live)));
    }

    private static CompletionStage<Result<Boolean>> add(ElementScan scan, Bytes after, StringAssembly strings) {
        return Result.then(scan.page(after), page -> {
            strings.add(page.leaves());
            return page.last().map(last -> add(scan, last, strings)).orElseGet(() -> Result.done(true));
        });
    }

    private CompletionStage<Result<LiveElements>> live(ElementRows pages, long wallMillis) {
        return rows.apply(new Operation.Read(pages.control(), read.level(), read.deadlineNanos()))
                .thenApply(result -> result.map(control -> LiveElements.of(control.row(), wallMillis)));
    }

    private CompletionStage<Result<JoinedRow>> restart() {
        return ++restarts > MAX_RESTARTS
                ? Result.refused(FailureMessages.overloaded(
                        FailureMessages.subject(read), "its string was replaced again and again while it was read"))
                : start();
    }
}
