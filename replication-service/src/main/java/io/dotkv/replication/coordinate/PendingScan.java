package io.dotkv.replication.coordinate;

import com.google.common.collect.ImmutableSet;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.KeyKinds;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyList;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.KeyQuery;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScanPage.Entry;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.ScanTargets;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TracedCalls;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shell of one {@link ScanCoordination}. */
public final class PendingScan extends RunningCoordination<ScanEffect> {
    /** What a page has beside its entries at most. */
    private static final int FRAME_BYTES = 20 << 10;

    /**
     * After so long another storage is asked for what one has not answered: more than a page takes on a busy machine.
     */
    static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** Each string in element rows costs further round trips, so a page has no more of them. */
    private static final int MAX_STRINGS = 32;

    /** A listing allows for a clock that is so far behind that of a home. */
    private static final long NEAR_EXPIRY_MILLIS = 10_000;

    private final Operation.Scan scan;
    private final Function<Operation.Read, CompletionStage<Result<JoinedRow>>> wholeRows;
    private final Bytes after;
    private final Topology topology;
    private final Consistency level;
    private final ScanCoordination coordination;
    private volatile long askedNanos;
    /** Null if the page is in the order of the keys. */
    private final @Nullable WalkRounds walk;

    private final CompletableFuture<Result<ScanPage>> result = new CompletableFuture<>();
    private final List<CompletionStage<Outcome<RowPage>>> calls = new ArrayList<>();

    /**
     * A scan that goes on after a key, or begins after no bytes.
     *
     * @param wholeRows reads a key as {@link StringRead} does
     */
    public PendingScan(
            Operation.Scan scan,
            Bytes after,
            Topology topology,
            RequestPorts port,
            Function<Operation.Read, CompletionStage<Result<JoinedRow>>> wholeRows) {
        super("coordinate scan", port);
        this.scan = scan;
        this.wholeRows = wholeRows;
        this.after = after;
        this.topology = topology;
        List<ReplicaClient> all = topology.all();
        boolean[] slow = new boolean[all.size()];
        long nowNanos = port.clock().monotonicNanos();
        for (int node = 0; node < slow.length; node++) {
            slow[node] = all.get(node).hungLately(nowNanos);
        }
        this.level = scan.level() == Consistency.EACH_QUORUM
                ? Consistency.DEFAULT.in(topology.hasRegions())
                : scan.level().in(topology.hasRegions());
        ScanTargets targets = new ScanTargets(
                all.stream().map(ReplicaClient::node).toList(),
                level == Consistency.LOCAL_QUORUM
                        ? partition -> topology.readersOf(partition, level)
                        : topology.layout()::readersOf,
                topology.layout());
        this.walk = walkOf(scan, topology);
        this.coordination = walk != null
                ? new ScanCoordination(targets, reachable(topology), slow, level, walk)
                : new ScanCoordination(
                        targets,
                        reachable(topology),
                        slow,
                        new ScanCoordination.Wanted(
                                level,
                                after,
                                scan.pageSize(),
                                port.settings().requests().pageBytes(),
                                scan.range().order()));
    }

    private static @Nullable WalkRounds walkOf(Operation.Scan scan, Topology topology) {
        KeyQuery query = scan.listing();
        if (query == null || !(query.from().after().isEmpty() || query.from().isByPartition())) {
            return null;
        }
        ListedPartitions listed =
                new ListedPartitions(topology.partitioning(), DatabaseKeys.databaseOf(scan.prefix()), query.slots());
        return new WalkRounds(listed, query, scan.pageSize());
    }

    private static boolean[] reachable(Topology topology) {
        boolean[] reachable = new boolean[topology.all().size()];
        for (int node = 0; node < reachable.length; node++) {
            reachable[node] = topology.all().get(node).isReachable();
        }
        return reachable;
    }

    /** The stage may be cancelled, by a caller that has given the scan up. */
    public CompletionStage<Result<ScanPage>> start() {
        port.timers().set(this, alarmNanos(port.clock().monotonicNanos()));
        var _ = result.whenComplete((done, failure) -> {
            if (result.isCancelled()) {
                decide(coordination::expired);
            }
        });
        decide(coordination::start);
        return result;
    }

    private long alarmNanos(long nowNanos) {
        long hedgeAtNanos = nowNanos + HEDGE_NANOS;
        return hedgeAtNanos - scan.deadlineNanos() < 0 ? hedgeAtNanos : scan.deadlineNanos();
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        if (isExpired(nowNanos)) {
            decide(coordination::expired);
            return;
        } else if (walk != null && nowNanos - askedNanos < HEDGE_NANOS / 2) {
            // The page of a walk has several rounds, and the present one has only just begun.
            decide(List::of, alarmNanos(askedNanos));
            return;
        }
        decide(
                () -> {
                    coordination
                            .unanswered()
                            .forEach(node -> topology.all().get(node).hung(nowNanos));
                    return coordination.slow(reachable(topology));
                },
                alarmNanos(nowNanos));
    }

    private boolean isExpired(long nowNanos) {
        return nowNanos - scan.deadlineNanos() >= 0;
    }

    /** At the deadline the calls of this scan end too: that they do says nothing about the storages. */
    private void fetched(int fetch, Outcome<RowPage> outcome) {
        topology.saw(outcome);
        boolean late = !(outcome instanceof Outcome.Done<RowPage>)
                && isExpired(port.clock().monotonicNanos());
        decide(() -> {
            if (late) {
                return coordination.expired();
            }
            return hasRoomFor(outcome) ? coordination.fetched(fetch, outcome) : coordination.overloaded();
        });
        closed();
    }

    /** Whether a page may be held: it is as large as its rows, and there may be many scans at once. */
    private boolean hasRoomFor(Outcome<RowPage> outcome) {
        return hold(outcome instanceof Outcome.Done<RowPage>(RowPage page) ? page.sizeBytes() : 0);
    }

    @Override
    protected void carryOut(ScanEffect effect) {
        switch (effect) {
            case ScanEffect.Fetch fetch -> {
                askedNanos = port.clock().monotonicNanos();
                fetch(fetch);
            }
            case ScanEffect.Answer page
            when scan.listing() != null -> answer(new Result.Done<>(new ScanPage(keysOf(page))));
            case ScanEffect.Answer(List<KeyedRow> rows, Optional<Key> after) ->
                complete(new ArrayList<>(rows), after, 0, 0, 0);
            case ScanEffect.Fail(Failure failure) -> {
                replyFailed(
                        result,
                        topology,
                        new LayoutRetry.Otherwise<>(new Result.NotApplied<>(failure), 0, scan.deadlineNanos()),
                        newer -> new PendingScan(scan, after, newer, port, wholeRows).start());
                callOff();
            }
        }
    }

    private void fetch(ScanEffect.Fetch fetch) {
        Requests.Scan request = new Requests.Scan(
                topology.placement(),
                fetch.after(),
                scan.prefix(),
                fetch.limit(),
                fetch.partitions(),
                scan.deadlineNanos(),
                scan.range(),
                topology.isLocal(scan.level()),
                fetch.mode(),
                scan.level() == Consistency.ONE);
        ReplicaClient replica = topology.all().get(fetch.node());
        CompletionStage<Outcome<RowPage>> call =
                TracedCalls.call("scan", replica.node(), () -> replica.storage().call(request));
        synchronized (calls) {
            calls.add(call);
        }
        ReplicaClient.onEnd(call, outcome -> fetched(fetch.number(), outcome));
    }

    /**
     * Reads the strings in element rows from an index on, one after the other, and then answers. The page ends before
     * a string if it has enough. One that is left out counts too, because the client may get it next.
     */
    private void complete(List<KeyedRow> rows, Optional<Key> after, int from, int strings, long stringBytes) {
        int at = IntStream.range(from, rows.size())
                .filter(index -> !scan.isOfKeys()
                        && PageLeaves.needRows(rows.get(index).row().leaves()))
                .findFirst()
                .orElse(-1);
        if (at < 0) {
            answer(page(rows, after));
            return;
        }
        Key key = rows.get(at).key();
        StringAssembly assembly = new StringAssembly(rows.get(at).row().leaves());
        boolean isBeyondWhole = assembly.longestBytes() > PagedString.MAX_WHOLE_BYTES;
        long bytes = isBeyondWhole ? 0 : assembly.sizeBytes();
        boolean isLeftOut = scan.portion().mayOmit() && (isBeyondWhole || bytes > scan.maxBytes());
        if (strings == MAX_STRINGS
                || stringBytes >= port.settings().requests().pageBytes()
                || !(isLeftOut || holdString(bytes))) {
            answer(
                    at > 0
                            ? page(
                                    rows.subList(0, at),
                                    Optional.of(rows.get(at - 1).key()))
                            : new Result.NotApplied<>(
                                    FailureMessages.overloaded(FailureMessages.subject(scan), "too many scans")));
            return;
        } else if (isLeftOut) {
            complete(rows, after, at + 1, strings + 1, stringBytes + bytes);
            return;
        }
        var _ = wholeRows
                .apply(new Operation.Read(key, level, scan.deadlineNanos()))
                .thenAccept(read -> {
                    switch (read) {
                        case Result.Done<JoinedRow>(JoinedRow whole) -> {
                            rows.set(at, new KeyedRow(key, whole.row()));
                            complete(rows, after, at + 1, strings + 1, stringBytes + bytes);
                        }
                        case Result.Failed<JoinedRow> failed -> answer(failed.retyped());
                    }
                });
    }

    private KeyList keysOf(ScanEffect.Answer page) {
        long wallMillis = port.clock().wallMillis();
        List<KeyList.ListedKey> keys = new ArrayList<>(page.rows().size());
        Set<Key> uncommitted =
                ImmutableSet.copyOf(Objects.requireNonNull(scan.listing()).uncommitted());
        for (KeyedRow keyed : uncommitted.isEmpty() ? page.rows() : rowsWith(uncommitted, page)) {
            Set<Kind> kinds = KeyKinds.of(keyed.key(), keyed.row(), wallMillis);
            if (uncommitted.contains(keyed.key())) {
                keys.add(new KeyList.ListedKey(DatabaseKeys.nameOf(keyed.key()), EnumSet.allOf(Kind.class)));
            } else if (KeyKinds.expiresBy(keyed.key(), keyed.row(), wallMillis + NEAR_EXPIRY_MILLIS)
                    && hasHome(keyed.key())) {
                keys.add(new KeyList.ListedKey(
                        DatabaseKeys.nameOf(keyed.key()),
                        kinds.isEmpty() ? KeyKinds.of(keyed.key(), keyed.row(), 0) : kinds,
                        true));
            } else if (!kinds.isEmpty()
                    || !keyed.row().liveAt(wallMillis).leaves().stream().allMatch(PageLeaves::isHead)) {
                keys.add(new KeyList.ListedKey(DatabaseKeys.nameOf(keyed.key()), kinds));
            }
        }
        Optional<KeyPlace> next =
                page.after().map(end -> walk != null ? walk.placeBehind(end) : new KeyPlace(end.bytes(), false));
        return new KeyList(keys, walk != null ? walk.counted() : 0, next.orElse(null));
    }

    /** The rows of a page, and an empty one for each of these keys that belongs between the page's ends. */
    private List<KeyedRow> rowsWith(Set<Key> more, ScanEffect.Answer page) {
        Comparator<Key> order = walk == null
                ? Comparator.naturalOrder()
                : Comparator.<Key, PartitionId>comparing(topology::partitionOf)
                        .thenComparing(Comparator.naturalOrder());
        Stream<KeyedRow> added = more.stream()
                .filter(key -> after.isEmpty() || order.compare(key, new Key(after)) > 0)
                .filter(key -> page.after().isEmpty()
                        || order.compare(key, page.after().get()) <= 0)
                .map(key -> new KeyedRow(key, Row.EMPTY));
        return Stream.concat(page.rows().stream().filter(row -> !more.contains(row.key())), added)
                .sorted(Comparator.comparing(KeyedRow::key, order))
                .toList();
    }

    private boolean hasHome(Key key) {
        return topology.hasEpochs(topology.partitionOf(key), scan.level());
    }

    private synchronized boolean holdString(long bytes) {
        return hold(bytes);
    }

    /** The rows as entries, as many as the answer may have; what does not fit is for the next page. */
    private Result<ScanPage> page(List<KeyedRow> rows, Optional<Key> after) {
        List<Entry> entries = new ArrayList<>(rows.size());
        long bytes = 0;
        long wallMillis = port.clock().wallMillis();
        for (KeyedRow stored : rows) {
            KeyedRow keyed = new KeyedRow(
                    stored.key(), StringAssembly.ofInline(stored.row().liveAt(wallMillis)));
            if (keyed.row().leaves().stream().allMatch(PageLeaves::isHead)) {
                continue;
            }
            Entry entry;
            try {
                entry = entry(keyed);
            } catch (MalformedException e) {
                return new Result.NotApplied<>(FailureMessages.unknownType(
                        "The scan of key " + KeyText.of(keyed.key()), String.valueOf(e.getMessage())));
            }
            bytes += entry.content().isPresent() ? sizeOf(keyed) : bytesOf(entry);
            if (bytes > scan.maxBytes() - FRAME_BYTES && !entries.isEmpty()) {
                return scanned(entries, Optional.of(entries.getLast().key()));
            }
            entries.add(entry);
        }
        return scanned(entries, after);
    }

    private Entry entry(KeyedRow keyed) throws MalformedException {
        boolean lacksPages = PageLeaves.needRows(keyed.row().leaves());
        PlainView plain = PlainView.of(keyed.row()).within(scan.portion().without(FRAME_BYTES + 2L * Key.MAX_BYTES));
        List<DataType> large = plain.types().isEmpty()
                ? List.of()
                : Content.largeIn(keyed.row().leaves());
        boolean withContent =
                scan.withContent() && !lacksPages && large.isEmpty() && sizeOf(keyed) <= scan.maxBytes() - FRAME_BYTES;
        return new Entry(
                keyed.key(),
                withContent ? List.of() : plain.values(),
                plain.types(),
                large,
                topology.tokens()
                        .context(
                                topology.partitionOf(keyed.key()),
                                plain.context(),
                                keyed.row().leaves()),
                withContent ? List.of() : plain.dotsLeftOut(),
                withContent ? Optional.of(Content.of(keyed.row().leaves())) : Optional.empty());
    }

    /** Of an entry with content: at most so many bytes. */
    private static long sizeOf(KeyedRow keyed) {
        List<Leaf> leaves = keyed.row().leaves();
        return 512L + keyed.key().bytes().length() + 64L * leaves.size() + Leaf.sizeBytes(leaves);
    }

    private static long bytesOf(Entry entry) {
        long bytes = 64L + entry.key().bytes().length() + entry.context().text().length();
        for (Leaf value : entry.values()) {
            bytes += Portion.sizeOf(value);
        }
        return bytes + 4L * entry.types().size() + 48L * entry.leftOut().size();
    }

    private Result<ScanPage> scanned(List<Entry> entries, Optional<Key> after) {
        return new Result.Done<>(new ScanPage(
                List.copyOf(entries), after.map(key -> topology.tokens().page(scan.prefix(), scan.range(), key))));
    }

    private void answer(Result<ScanPage> answer) {
        reply(result, answer, 0);
        callOff();
    }

    /** Nobody waits for the pages that are still on their way. */
    private void callOff() {
        List<CompletionStage<Outcome<RowPage>>> left;
        synchronized (calls) {
            left = List.copyOf(calls);
        }
        left.forEach(call -> call.toCompletableFuture().cancel(false));
    }
}
