package io.dotkv.storage.commit;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchHeader;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.program.RecordSlots;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a storage's {@link BatchAcceptor}, with the contents of its batches and their receipts. The
 * batches are {@link RecordSlots} of the kinds 240 to 247, by shard. The terms are of kind 250, with the partition as
 * the slot: the promised term, the accepted one, and a CRC-32C.
 *
 * <p>A method with a {@link Shard} is for a task, and stages its changes there. A task that changes terms runs at all
 * shards, so that the disk gets all changes in their order. Any thread.
 */
public final class HeldBatches {
    private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long IN_THE_WAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int TERM_RECORDS = 250;
    private static final long RECEIPT_BYTES = 4 << 20;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long maxBytes;
    private final BatchAcceptor acceptor = new BatchAcceptor();
    private final ReceiptTable receipts = new ReceiptTable(RECEIPT_BYTES);
    private final LinkedHashMap<BatchId, HeldBatch> byId = new LinkedHashMap<>();
    private final List<RecordSlots> batchRecords;
    private final int shards;
    private final RecordSlots termRecords;
    private final SegmentStore segments;

    /** The committed batches of other homes whose segments are not all applied. */
    private final List<HeldBatch> partlyApplied = new CopyOnWriteArrayList<>();

    private final Clock clock;
    private final Scheduler timer;
    private volatile boolean isEmpty = true;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong ownBytes = new AtomicLong();
    private long written;
    private long synced;
    private boolean isTicking;
    private boolean isClosed;

    /** @param maxBytes of all batches together, from which on no further one is taken */
    public record Size(int shards, long maxBytes) {}

    public HeldBatches(Engine engine, EngineHealth engineHealth, Clock clock, Scheduler timer, Size size) {
        this.maxBytes = size.maxBytes();
        this.shards = size.shards();
        this.batchRecords = IntStream.range(0, RebuildKeys.SHARD_KINDS)
                .mapToObj(shard -> new RecordSlots(engine, engineHealth, RebuildKeys.kindOfShard(shard)))
                .toList();
        this.termRecords = new RecordSlots(engine, engineHealth, TERM_RECORDS);
        this.segments = new SegmentStore(engine, engineHealth, timer);
        this.clock = clock;
        this.timer = timer;
    }

    /** Reads what earlier processes have left. Returns false if some of it is damaged. */
    public synchronized boolean start() {
        boolean isWhole = termRecords.load("a term", (partition, record) -> {
            ByteReader reader = ByteReader.checked(record.array());
            acceptor.merge(
                    new PartitionId(partition),
                    new TermState(Term.readFrom(reader), Term.readFrom(reader)),
                    new Storing(null));
        });
        isWhole &= segments.start();
        for (RecordSlots slots : batchRecords) {
            isWhole &= slots.load(
                    "a batch of commands",
                    (slot, record) -> load(
                            new HeldBatch(CommandBatch.decode(record), slots, slot, null, clock.monotonicNanos())));
        }
        return isWhole;
    }

    /** An obsolete record can have the same batch in an earlier term, or have outlived its segments. */
    private void load(HeldBatch found) {
        HeldBatch twin = byId.get(found.batch.id());
        if (!keepSegments(found.batch.header())
                || (twin != null && !firstTerm(found.batch).isAfter(firstTerm(twin.batch)))) {
            found.slots.release(found.slot);
            return;
        } else if (twin != null) {
            remove(twin);
        }
        found.isLoaded = true;
        acceptor.load(found.batch.header());
        add(found);
    }

    SegmentStore segments() {
        return segments;
    }

    /** Whether all segments of a batch are here. They then stay long enough for the caller to hold it. */
    synchronized boolean keepSegments(BatchHeader batch) {
        return !batch.hasSegments() || byId.containsKey(batch.id()) || segments.keep(batch.id(), batch.segments());
    }

    /**
     * What a command or put waits for because only some segments with writes of its key may be applied; otherwise null.
     */
    public @Nullable Blocker applierOf(Key key) {
        if (partlyApplied.isEmpty()) {
            return null;
        }
        for (HeldBatch held : partlyApplied) {
            if (held.batch.keysOfSegments().contains(RollbackLog.ownerOf(key))) {
                return task -> {
                    CompletableFuture<Boolean> due = new CompletableFuture<>();
                    timer.schedule(() -> due.complete(true), TICK_NANOS);
                    var _ = CompletableFuture.anyOf(held.visible, due).thenRunAsync(task, timer::execute);
                };
            }
        }
        return null;
    }

    private static Term firstTerm(CommandBatch batch) {
        return batch.header().terms().values().asList().getFirst();
    }

    private final class Storing implements BatchAcceptor.Changes {
        private final @Nullable Shard shard;

        Storing(@Nullable Shard shard) {
            this.shard = shard;
        }

        @Override
        public void changed(PartitionId partition, TermState terms) {
            if (shard != null) {
                ByteWriter writer = new ByteWriter(32);
                terms.promised().writeTo(writer);
                terms.accepted().writeTo(writer);
                writer.writeChecksum();
                shard.alsoPut(termRecords.keyOf(partition.number()), writer.toByteArray());
            }
        }

        /** The rows of a tentative batch wait until a recovery tells whether it is stable or void. */
        @Override
        public void dropped(BatchId id) {
            HeldBatch held = Objects.requireNonNull(byId.get(id));
            if (held.isTentative()) {
                acceptor.load(held.batch.header());
            } else {
                outdate(held);
            }
        }
    }

    private void outdate(HeldBatch held) {
        acceptor.forget(held.batch.id());
        if (held.applying != null || held.batch.header().firstWrite() == null) {
            end(held);
        } else {
            held.gone.complete(true);
        }
    }

    /** Leaves tentative batches to the caller. */
    synchronized void drop(BatchCall.Drop call) {
        which(held -> !held.isTentative() && call.outdated().contains(held.batch.id()))
                .forEach(this::outdate);
        for (HeldBatch held : which(each -> each.isOutdated() && call.caughtUp().contains(each.batch.id()))) {
            held.visible.complete(true);
            remove(held);
        }
    }

    private void add(HeldBatch held) {
        byId.put(held.batch.id(), held);
        if (held.batch.header().hasSegments()) {
            segments.keepWhile(held.batch.id(), () -> !held.isRemoved);
        }
        bytes.addAndGet(held.bytes);
        isEmpty = false;
        tickLater();
    }

    /** Removes a batch that need not be held any more, as soon as its rows are not being written. */
    private void end(HeldBatch held) {
        held.isStable = true;
        if (held.applying == null || held.hasFailed || held.writeNumber != HeldBatch.UNWRITTEN) {
            remove(held);
        }
    }

    private void remove(HeldBatch held) {
        if (byId.remove(held.batch.id(), held)) {
            acceptor.forget(held.batch.id());
            held.slots.release(held.slot);
            held.isRemoved = true;
            if (held.batch.isLarge() && !isClosed) {
                // Otherwise a checkpoint would write the obsolete record once more.
                timer.execute(held.slots::deleteObsolete);
            }
            bytes.addAndGet(-held.bytes);
            ownBytes.addAndGet(-held.ownBytes);
            isEmpty = byId.isEmpty();
            held.visible.complete(held.writeNumber != HeldBatch.UNWRITTEN);
            held.gone.complete(true);
        }
    }

    private void store(CommandBatch batch, @Nullable TentativeBatch own, Shard shard) {
        HeldBatch held = byId.get(batch.id());
        if (held == null) {
            RecordSlots slots = batchRecords.get(
                    StorageState.shardOf(batch.header().partitions().first(), shards) % RebuildKeys.SHARD_KINDS);
            held = new HeldBatch(batch, slots, slots.take(), own, clock.monotonicNanos());
            add(held);
        } else if (held.gone.isDone()) {
            held.gone = new CompletableFuture<>();
        } else if (held.applying != null && held.batch.header().equals(batch.header())) {
            // The batch may end, and another shard may use its slot, before this shard writes.
            return;
        }
        held.batch = batch;
        shard.alsoPut(held.slots.keyOf(held.slot), batch.encode().array());
    }

    /** The record of a batch is durable. */
    synchronized void stored(BatchId id) {
        HeldBatch held = byId.get(id);
        if (held != null) {
            held.isStored = true;
        }
    }

    synchronized TermState termsOf(PartitionId partition) {
        return acceptor.termsOf(partition);
    }

    synchronized boolean isNews(CommandBatch batch) {
        return acceptor.isNews(batch.header());
    }

    boolean hasRoom() {
        return bytes.get() < maxBytes;
    }

    public long heldBytes() {
        return bytes.get() + ownBytes.get();
    }

    /** The memory of the own batches that are applied and not stable. Their programs no longer count it. */
    public long ownBytes() {
        return ownBytes.get();
    }

    synchronized boolean hold(CommandBatch batch, @Nullable TentativeBatch own, Shard shard) {
        boolean isTaken = acceptor.hold(batch.header(), new Storing(shard));
        if (isTaken) {
            store(batch, own, shard);
        }
        return isTaken;
    }

    synchronized boolean restore(CommandBatch batch, Shard shard) {
        boolean isTaken = acceptor.restore(batch.header());
        if (isTaken) {
            store(batch, null, shard);
        }
        return isTaken;
    }

    synchronized Term prepare(BatchCall.Prepare call, Shard shard) {
        return acceptor.prepare(call.term(), call.partitions(), new Storing(shard));
    }

    synchronized boolean accept(BatchCall.Accept call, Shard shard) {
        List<HeldBatch> kept =
                call.kept().stream().map(byId::get).filter(Objects::nonNull).toList();
        boolean isTaken = acceptor.accept(call.term(), call.partitions(), call.kept(), new Storing(shard));
        if (isTaken) {
            kept.forEach(held -> store(held.batch.in(call.term()), null, shard));
        }
        return isTaken;
    }

    synchronized void merge(PartitionId partition, TermState terms, Shard shard) {
        acceptor.merge(partition, terms, new Storing(shard));
    }

    /** The batches that pass a test. Takes no lock while there are none. */
    List<HeldBatch> which(Predicate<HeldBatch> test) {
        if (isEmpty) {
            return List.of();
        }
        synchronized (this) {
            return byId.sequencedValues().stream().filter(test).toList();
        }
    }

    /** @param isRecovering whether a recovery asks, which then gets time before another one begins */
    synchronized List<BatchCall.HeldHeader> report(Predicate<HeldBatch> test, boolean isRecovering) {
        long nowNanos = clock.monotonicNanos();
        List<BatchCall.HeldHeader> headers = new ArrayList<>();
        for (HeldBatch held : which(test)) {
            held.sinceNanos = isRecovering || held.isInWork() ? nowNanos : held.sinceNanos;
            headers.add(new BatchCall.HeldHeader(
                    held.batch.header(), held.isTentative(), held.isOutdated(), nowNanos - held.sinceNanos));
        }
        return headers;
    }

    /** Takes the news of a call, and returns the batches that the caller has to apply. */
    synchronized List<HeldBatch> commit(List<BatchId> committed, List<BatchId> stable) {
        List<HeldBatch> due = new ArrayList<>(1);
        for (BatchId id : Iterables.concat(committed, stable)) {
            HeldBatch held = byId.get(id);
            if (held != null && held.applying == null) {
                held.isStable |= held.isOutdated();
                held.applying = new CompletableFuture<>();
                held.batch.receipts().forEach(receipts::add);
                due.add(held);
                if (held.isAppliedBySegments() && !partlyApplied.contains(held)) {
                    partlyApplied.add(held);
                    var _ = held.visible.thenRun(() -> partlyApplied.remove(held));
                }
            }
        }
        for (BatchId id : stable) {
            HeldBatch held = byId.get(id);
            if (held != null) {
                end(held);
            }
        }
        return due;
    }

    /** An attempt to apply a batch has ended. After a failure, the next call that names the batch tries again. */
    void applied(HeldBatch held, boolean isWritten) {
        CompletableFuture<Boolean> attempt;
        synchronized (this) {
            attempt = Objects.requireNonNull(held.applying);
            if (isWritten) {
                held.writeNumber = ++written;
            } else if (held.own == null) {
                held.applying = null;
            } else {
                held.hasFailed = true;
            }
            if (held.own != null && !held.isRemoved) {
                held.ownBytes = held.batch.weightBytes();
                ownBytes.addAndGet(held.ownBytes);
            }
            if (held.isStable && !isWritten && held.isAppliedBySegments()) {
                // No recovery has waited for it, so a home here relies on the wait for its keys.
                outdate(held);
            } else if (held.isStable) {
                remove(held);
            }
        }
        if (isWritten) {
            held.visible.complete(true);
        }
        attempt.complete(isWritten);
    }

    /** Completes when the present attempts to apply these batches have ended, except those that take many steps. */
    synchronized CompletableFuture<Void> afterApplying(List<BatchId> ids) {
        return CompletableFuture.allOf(ids.stream()
                .map(byId::get)
                .flatMap(held -> Stream.ofNullable(held == null || held.isAppliedBySegments() ? null : held.applying))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Removes those of these batches that are tentative, and returns them. */
    synchronized List<HeldBatch> takeVoid(List<BatchId> ids) {
        List<HeldBatch> found = which(held -> held.isTentative() && ids.contains(held.batch.id()));
        found.forEach(this::remove);
        return found;
    }

    /** Gives a withdrawal to each own batch that has been undecided for long and is in the way, and returns these. */
    synchronized List<HeldBatch> takeInTheWay(Function<List<StagedProgram>, Withdrawal> withdrawalOf) {
        List<HeldBatch> found = which(held -> held.isTentative()
                && held.withdrawal == null
                && !held.batch.header().hasSegments()
                && clock.monotonicNanos() - held.takenNanos > IN_THE_WAY_NANOS
                && Iterables.any(Objects.requireNonNull(held.own).programs(), StagedProgram::isInTheWay));
        found.forEach(held -> held.withdrawal =
                withdrawalOf.apply(Objects.requireNonNull(held.own).programs()));
        return found;
    }

    /** A number to give to {@link #synced} after the next sync of the engine. */
    synchronized long written() {
        return written;
    }

    synchronized void synced(long writeNumber) {
        synced = Math.max(synced, writeNumber);
    }

    synchronized List<BatchId> appliedDurably(List<BatchId> ids) {
        List<BatchId> durable = new ArrayList<>(ids.size());
        for (BatchId id : ids) {
            HeldBatch held = byId.get(id);
            if (held != null && held.writeNumber <= synced) {
                durable.add(id);
            }
        }
        return durable;
    }

    synchronized @Nullable CallReceipt receiptOf(CallTicket ticket) {
        return receipts.find(ticket);
    }

    synchronized List<CallReceipt> receipts() {
        return receipts.all();
    }

    synchronized void addReceipts(List<CallReceipt> more) {
        more.forEach(receipts::add);
    }

    /** A dot of each actor that has a batch in this partition which is not applied yet. */
    public DotSet unappliedOrigins(PartitionId partition) {
        DotSet dots = DotSet.EMPTY;
        for (HeldBatch held : which(each -> each.isHidden() && each.uses(partition))) {
            dots = dots.with(new Dot(held.batch.id().origin(), 1));
        }
        return dots;
    }

    /**
     * Whether a batch of this partition has not been applied for so long that a value which it renews can seem expired.
     */
    public boolean hidesOld(PartitionId partition) {
        return !which(each -> each.isHidden()
                        && each.uses(partition)
                        && (each.isLoaded || clock.monotonicNanos() - each.takenNanos > OLD_NANOS))
                .isEmpty();
    }

    private void tickLater() {
        if (!isTicking && !isClosed && (!isEmpty || Iterables.any(batchRecords, RecordSlots::hasObsolete))) {
            isTicking = true;
            timer.schedule(this::tick, TICK_NANOS);
        }
    }

    private void tick() {
        which(HeldBatch::isTentative)
                .forEach(held -> Objects.requireNonNull(held.own).endOverdue(clock.monotonicNanos()));
        batchRecords.forEach(RecordSlots::deleteObsolete);
        synchronized (this) {
            isTicking = false;
            tickLater();
        }
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Ends all waits. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        segments.close();
        for (HeldBatch held : which(_ -> true)) {
            held.visible.complete(false);
            held.gone.complete(false);
            if (held.own != null) {
                held.own.failed("the storage has stopped");
            }
        }
        batchRecords.forEach(RecordSlots::deleteObsolete);
    }
}
