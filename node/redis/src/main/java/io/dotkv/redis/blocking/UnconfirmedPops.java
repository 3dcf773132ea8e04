package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ScanPage;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The elements that clients have got from blocking pops, and have not yet confirmed by a further command. Each pop has
 * a {@link PopRecord} in an internal row, so that its elements return also if its node dies.
 *
 * <p>Only the pops that are no {@link PendingPops} need these records, such as those of the strict database.
 *
 * <p>A process holds a <i>lease</i>, an expiring row whose key is the beginning of the keys of its records. Every node
 * sweeps the rows, and returns the elements of records without a lease.
 *
 * <p>Any thread.
 */
public final class UnconfirmedPops {
    private static final Logger LOG = LoggerFactory.getLogger(UnconfirmedPops.class);

    private static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("pops/"));
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LEASE_MILLIS = 10_000;

    private final InternalRows rows;
    private final ReturnCounts counts;
    private final Set<Integer> served;
    private final Databases databases;
    private final Scheduler scheduler;
    private final Key lease;
    private final AtomicLong numbers = new AtomicLong();

    /** The own records whose clients may still confirm them. */
    private final Set<Key> open = ConcurrentHashMap.newKeySet();

    /** The own records whose elements have to return. Any other own record is left over from a failed delete. */
    private final Set<Key> returning = ConcurrentHashMap.newKeySet();

    private volatile Optional<ContextToken> leaseContext = Optional.empty();
    private volatile boolean isStopped;

    /** A record that was written, and the context that covers it. */
    record Row(Key key, ContextToken context) {}

    /**
     * @param databases which check no roles
     * @param served the numbers of the databases whose pops wait for a confirmation
     */
    public UnconfirmedPops(
            Replication rows, Databases databases, Set<Integer> served, Scheduler scheduler, RandomSource random) {
        this.served = new TreeSet<>(served);
        this.databases = databases;
        this.scheduler = scheduler;
        this.lease = new Key(PREFIX.concat(Bytes.utf8(HexFormat.of().toHexDigits(random.nextLong()))));
        this.rows = new InternalRows(rows, databases, lease.toString());
        this.counts = new ReturnCounts(this.rows, databases);
    }

    boolean serves(int database) {
        return served.contains(database);
    }

    ReturnCounts counts() {
        return counts;
    }

    /** Holds the lease and sweeps, until {@link #stop}. */
    public void start() {
        renew();
        sweepLater();
    }

    public void stop() {
        isStopped = true;
    }

    /** Writes a record. Gives nothing if that may have failed, or if the record is larger than a value may be. */
    CompletionStage<Optional<Row>> add(PopRecord record) {
        long bytes = record.undo().stream().mapToLong(Command::sizeBytes).sum();
        if (bytes > databases.settings().maxValueBytes() + 2L * Key.MAX_BYTES) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Key key = new Key(lease.bytes().concat(Bytes.utf8(HexFormat.of().toHexDigits(numbers.incrementAndGet()))));
        open.add(key);
        // A node that has just started has no lease yet, and a sweep would take the record for that of a dead node.
        CompletionStage<?> leased = leaseContext.isPresent() ? CompletableFuture.completedFuture(null) : writeLease();
        return leased.thenCompose(_ -> rows.write(key, record.encode(), Optional.empty(), 0))
                .thenApply(context -> {
                    if (context.isEmpty()) {
                        open.remove(key);
                    }
                    return context.map(each -> new Row(key, each));
                });
    }

    /** Deletes a record. If its elements have not arrived, they return to their key first. */
    void end(Row row, boolean hasArrived) {
        if (hasArrived) {
            open.remove(row.key);
            var _ = delete(row.key, row.context);
        } else {
            returning.add(row.key);
            var _ = giveBack(row).whenComplete((_, _) -> open.remove(row.key));
        }
    }

    private void renew() {
        if (!isStopped) {
            var _ = writeLease();
            scheduler.schedule(this::renew, PAUSE_NANOS);
        }
    }

    private CompletionStage<?> writeLease() {
        return rows.write(lease, Bytes.EMPTY, leaseContext, databases.clock().wallMillis() + LEASE_MILLIS)
                .thenAccept(context -> leaseContext = context);
    }

    private void sweepLater() {
        if (!isStopped) {
            scheduler.schedule(() -> new Sweep().run().whenComplete((_, _) -> sweepLater()), PAUSE_NANOS);
        }
    }

    /** One scan of all leases and records, in which a lease comes just before its records. */
    private final class Sweep {
        private Optional<PageToken> page = Optional.empty();
        private @Nullable Key lastLease;

        CompletionStage<Void> run() {
            return Requester.repeat(() -> rows.scan(PREFIX, page)
                    .thenCompose(found -> found.map(this::take).orElse(CompletableFuture.completedFuture(false))));
        }

        private CompletionStage<Boolean> take(ScanPage found) {
            page = found.next();
            // The element that was popped last returns first, so that a list gets its order back.
            Iterator<ScanPage.Entry> due = due(found.entries()).reversed().iterator();
            return Requester.repeat(() -> due.hasNext()
                            ? settle(due.next()).thenApply(_ -> !isStopped)
                            : CompletableFuture.completedFuture(false))
                    .thenApply(_ -> page.isPresent() && !isStopped);
        }

        private List<ScanPage.Entry> due(List<ScanPage.Entry> entries) {
            List<ScanPage.Entry> due = new ArrayList<>();
            for (ScanPage.Entry entry : entries) {
                Key key = entry.key();
                if (key.bytes().length() == lease.bytes().length()) {
                    lastLease = key;
                } else if (isOwn(key)
                        ? !open.contains(key)
                        : lastLease == null || !key.bytes().startsWith(lastLease.bytes())) {
                    due.add(entry);
                }
            }
            return due;
        }

        private CompletionStage<?> settle(ScanPage.Entry entry) {
            return isOwn(entry.key()) && !returning.contains(entry.key())
                    ? delete(entry.key(), entry.context())
                    : giveBack(new Row(entry.key(), entry.context()));
        }
    }

    private boolean isOwn(Key row) {
        return row.bytes().startsWith(lease.bytes());
    }

    /** Returns the elements of a record, and deletes it. After a failure, the next sweep tries again. */
    private CompletionStage<?> giveBack(Row row) {
        return read(row)
                .thenComposeAsync(
                        found -> found.isEmpty() ? CompletableFuture.completedFuture(null) : giveBack(row, found.get()),
                        scheduler::execute);
    }

    private CompletionStage<?> giveBack(Row row, PlainValues found) {
        PopRecord record;
        try {
            record = PopRecord.decode(found.values().getFirst().payload());
        } catch (MalformedException e) {
            LOG.debug("The record {} of a pop is left to a node that can read it.", row.key, e);
            return CompletableFuture.completedFuture(null);
        }
        if (databases.get(record.database()).isStrict() != record.isStrict()) {
            // The strict database has moved, and the key cannot be reached under this number at present.
            return CompletableFuture.completedFuture(null);
        }
        Requester caller = databases.newRequester(scheduler);
        caller.context(InternalRows.OWN);
        Scope latched = new Scope(List.of(record.undo().getFirst().key().bytes()), false, true);
        // All nodes find the record at about the same time. Under the latch of the key, only the first still reads it.
        return databases
                .get(record.database())
                .run(
                        caller,
                        latched,
                        keyspace -> read(row)
                                .thenComposeAsync(
                                        again -> again.isEmpty()
                                                ? CompletableFuture.completedFuture(Reply.NIL)
                                                : keyspace.require(record.undo())
                                                        .thenCompose(_ -> keyspace.commitSoFar())
                                                        .thenCompose(_ -> keyspace.isTentative()
                                                                ? CompletableFuture.completedFuture(null)
                                                                : delete(row.key, found.context()))
                                                        .thenApply(_ -> Reply.OK),
                                        scheduler::execute))
                .thenCompose(reply -> {
                    var _ = databases.serveWaiters(caller);
                    // A key of another type has replaced the queue, with all that was in it.
                    boolean isOver = Errors.hasCode(reply, CommandException.WRONG_TYPE)
                            || (record.isStrict() && reply.equals(Reply.OK));
                    return isOver ? delete(row.key, found.context()) : CompletableFuture.completedFuture(null);
                });
    }

    /** Gives nothing if the row is absent, or could not be read. */
    private CompletionStage<Optional<PlainValues>> read(Row row) {
        return rows.read(row.key, Optional.of(row.context)).thenApply(found -> {
            if (found.isPresent() && found.get().values().isEmpty()) {
                returning.remove(row.key);
                return Optional.empty();
            }
            return found;
        });
    }

    private CompletionStage<Void> delete(Key row, ContextToken context) {
        returning.remove(row);
        return rows.delete(row, context);
    }
}
