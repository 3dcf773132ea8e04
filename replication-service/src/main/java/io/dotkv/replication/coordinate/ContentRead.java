package io.dotkv.replication.coordinate;

import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.FailureMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One read of everything under a key, with the elements of its large collections: all at once, or one page.
 *
 * <p>One step at a time; answers come on any thread.
 */
public final class ContentRead {

    /** An answer has no more elements from element rows than the row of a key can have. */
    private static final int MAX_ELEMENTS = 10_000;

    /** About what a leaf takes in memory beside its path and payload. */
    private static final long LEAF_BYTES = 128;

    private final Operation.Read read;
    private final RequestPorts port;
    private final Function<Operation.Read, CompletionStage<Result<JoinedRow>>> rows;

    private final List<Leaf> leaves = new ArrayList<>();
    private int elements;
    private long heldBytes;
    private boolean namesLargeString;

    /** The events that were known before the row of the key was read. */
    private DotSet earlier = DotSet.EMPTY;

    /** @param rows reads a row, with the leaves that have expired */
    public ContentRead(
            Operation.Read read, RequestPorts port, Function<Operation.Read, CompletionStage<Result<JoinedRow>>> rows) {
        this.read = read;
        this.port = port;
        this.rows = rows;
    }

    /** Everything, unless it is too much. */
    public CompletionStage<Result<KeyContent>> whole() {
        return withOwner(owner -> !kindsOf(owner).isEmpty()
                ? admitted(() -> gather(owner))
                : CompletableFuture.completedFuture(content(owner, owner.row().leaves())));
    }

    /** @param token empty for the first page, which has all but the large collections */
    public CompletionStage<Result<KeyContent>> page(String token, boolean namesLargeString) {
        this.namesLargeString = namesLargeString;
        if (token.isEmpty()) {
            return withOwner(owner -> CompletableFuture.completedFuture(content(owner, withoutElements(owner))
                    .map(first -> first.continuing(nextKind(owner, Kind.STRING)))));
        }
        return ContentCursor.parse(token)
                .filter(_ -> ElementRows.mayOwn(read.key()))
                .map(cursor -> withOwner(owner -> admitted(() -> pageAt(owner, cursor))))
                .orElseGet(() -> refused(
                        Failure.Reason.MALFORMED_TOKEN, "its page token is none of a read. Pass it unchanged."));
    }

    private CompletionStage<Result<KeyContent>> withOwner(
            Function<JoinedRow, CompletionStage<Result<KeyContent>>> next) {
        CompletionStage<Result<JoinedRow>> first = rows.apply(read);
        return Result.cancelling(first, Result.then(Result.then(first, this::withString), next));
    }

    private CompletionStage<Result<JoinedRow>> withString(JoinedRow stored) {
        JoinedRow owner = stored.liveAt(port.clock().wallMillis());
        return namesLargeString
                        && StringParts.areNeededFor(
                                new StringAssembly(owner.row().leaves()).longestBytes())
                ? Result.done(owner)
                : new StringRead(read, port, rows).complete(owner);
    }

    private CompletionStage<Result<KeyContent>> admitted(Supplier<CompletionStage<Result<KeyContent>>> work) {
        Function<String, Failure> refusal = port.admit(0, read.deadlineNanos());
        if (refusal != null) {
            return Result.refused(refusal.apply(FailureMessages.subject(read)));
        }
        return work.get().whenComplete((_, _) -> {
            release();
            port.admission().leave(0);
            port.admission().done();
        });
    }

    private void release() {
        port.admission().shrink(heldBytes);
        heldBytes = 0;
        elements = 0;
        leaves.clear();
    }

    private CompletionStage<Result<KeyContent>> pageAt(JoinedRow owner, ContentCursor cursor) {
        if (!kindsOf(owner).contains(cursor.kind())
                && ElementLeaves.byName(cursor.kind(), owner.row().leaves()).isEmpty()) {
            return CompletableFuture.completedFuture(
                    content(owner, List.of()).map(none -> none.continuing(nextKind(owner, cursor.kind()))));
        }
        return Result.then(
                scan(owner, cursor.kind()),
                scan -> scan.page(cursor.after())
                        .thenApply(result -> result.flatMap(page -> content(
                                        owner, scan.live().withOwnExpiries(page.leaves()))
                                .map(part -> new KeyContent(
                                        part.content().asPartOf(ElementLeaves.typeOf(cursor.kind())),
                                        part.answeredBy(),
                                        page.last()
                                                .map(last -> new ContentCursor(cursor.kind(), last).token())
                                                .or(() -> nextKind(owner, cursor.kind())),
                                        scan.live().deadlineMillis())))));
    }

    private static Optional<String> nextKind(JoinedRow owner, Kind after) {
        return kindsOf(owner).stream()
                .filter(kind -> kind.compareTo(after) > 0)
                .findFirst()
                .map(kind -> new ContentCursor(kind, Bytes.EMPTY).token());
    }

    /**
     * A delete between the read of the key and that of its elements would leave a part of them. It begins again then.
     */
    private CompletionStage<Result<KeyContent>> gather(JoinedRow owner) {
        DotSet known = earlier.union(owner.row().context());
        withoutElements(owner).stream()
                .filter(leaf -> LargeCollections.headOf(leaf) == null)
                .forEach(leaves::add);
        CompletionStage<Result<DotSet>> marks = Result.done(DotSet.EMPTY);
        for (Kind kind : kindsOf(owner)) {
            marks = Result.then(
                    marks,
                    before -> Result.then(
                            Result.then(
                                    Result.then(scan(owner, kind), scan -> add(scan, Bytes.EMPTY)), _ -> control(kind)),
                            control -> Result.done(before.union(Row.dotsOf(LargeCollections.clearMarks(control))))));
        }
        return Result.then(marks, found -> {
            if (known.containsAll(found)) {
                return CompletableFuture.completedFuture(content(owner, leaves));
            }
            earlier = earlier.union(found);
            release();
            return withOwner(this::gather);
        });
    }

    private CompletionStage<Result<Boolean>> add(ElementScan scan, Bytes after) {
        return Result.then(scan.page(after), page -> {
            long bytes = LEAF_BYTES * page.leaves().size() + Leaf.sizeBytes(page.leaves());
            elements += page.stored();
            leaves.addAll(scan.live().withDeadline(page.leaves()));
            if (elements > MAX_ELEMENTS
                    || Leaf.sizeBytes(leaves) > read.portion().bytes()) {
                return refused(
                        Failure.Reason.ANSWER_TOO_LARGE,
                        "it has a large collection with more than "
                                + (elements > MAX_ELEMENTS
                                        ? MAX_ELEMENTS + " elements"
                                        : "the " + read.portion().bytes() + " bytes that the client takes")
                                + ". Read it page by page: with CollectionService.Scan, with Read and paged, or with"
                                + " `dotkv dump --prefix`.");
            } else if (!port.admission().grow(bytes, heldBytes)) {
                return Result.refused(FailureMessages.overloaded(FailureMessages.subject(read), "too many requests"));
            }
            heldBytes += bytes;
            return page.last().map(last -> add(scan, last)).orElseGet(() -> Result.done(true));
        });
    }

    private CompletionStage<Result<ElementScan>> scan(JoinedRow owner, Kind kind) {
        return Result.then(
                control(kind),
                control -> Result.done(new ElementScan(
                        Objects.requireNonNull(port.topology().get()),
                        new ElementRows(read.key(), kind),
                        owner,
                        LiveElements.of(control, port.clock().wallMillis()),
                        read)));
    }

    private CompletionStage<Result<Row>> control(Kind kind) {
        Key control = new ElementRows(read.key(), kind).control();
        return rows.apply(new Operation.Read(control, read.level(), read.deadlineNanos()))
                .thenApply(result -> result.map(JoinedRow::row));
    }

    private static List<Kind> kindsOf(JoinedRow owner) {
        return ElementRows.kinds().stream()
                .filter(kind -> kind != Kind.STRING
                        && !LargeCollections.heads(owner.row(), kind).isEmpty())
                .toList();
    }

    private static List<Leaf> withoutElements(JoinedRow owner) {
        List<Kind> large = kindsOf(owner);
        return owner.row().leaves().stream()
                .filter(leaf -> large.stream().noneMatch(kind -> kind == ElementLeaves.kindOf(leaf)))
                .toList();
    }

    private Result<KeyContent> content(JoinedRow owner, List<Leaf> some) {
        try {
            return new Result.Done<>(new KeyContent(Content.of(some), owner.answeredBy(), Optional.empty(), 0));
        } catch (MalformedException e) {
            return new Result.NotApplied<>(
                    FailureMessages.unknownType(FailureMessages.subject(read), String.valueOf(e.getMessage())));
        }
    }

    private <T> CompletionStage<Result<T>> refused(Failure.Reason reason, String why) {
        return Result.refused(new Failure(reason, FailureMessages.subject(read) + " was not answered: " + why));
    }
}
