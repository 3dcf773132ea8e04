package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.paxos.Chosen;
import io.dotkv.replication.paxos.Result;
import io.dotkv.storage.strict.Group;
import io.dotkv.storage.strict.KeySpace;
import io.dotkv.storage.strict.Receipt;
import io.dotkv.storage.strict.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Locks and elections. A lock is a group with one key for each holder that it allows. The key names a lease, and is
 * free when that has ended. The version of the key is the fencing token, plus an offset in a restored cluster.
 *
 * <p>Any thread.
 */
public final class Locks {
    /** The most holders of one lock. */
    public static final int MAX_HOLDERS = 16;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The row of the number that is added to versions to make tokens. A restore raises it. */
    public static final Key TOKEN_OFFSET = KeySpace.RESTORES.row(Bytes.utf8("tokens"));

    private final StrictKeys keys;
    private final Leases leases;

    /**
     * A holder of a lock.
     *
     * @param slot which of the allowed holders it is, from 0
     * @param token above the tokens of all that got the lock before
     * @param version of its key
     */
    public record Holder(int slot, String lease, String value, long token, long version) {}

    /**
     * The wish to hold a lock.
     *
     * @param holders how many may hold it at once
     * @param value what others see of the holder, such as its address
     */
    public record Claim(Bytes name, int holders, String lease, String value) {}

    public Locks(StrictKeys keys, Leases leases) {
        this.keys = keys;
        this.leases = leases;
    }

    /**
     * Tries to get a lock, again and again for so long. Returns the holders; the claim's lease is among them if it has
     * the lock. Cancelling the stage ends the wait.
     */
    public CompletionStage<Result<List<Holder>>> acquire(Claim claim, long waitNanos, long deadlineNanos) {
        CompletableFuture<Result<List<Holder>>> result = new CompletableFuture<>();
        poll(claim, keys.port().clock().monotonicNanos() + waitNanos, deadlineNanos, result);
        return result;
    }

    private void poll(
            Claim claim, long untilNanos, long deadlineNanos, CompletableFuture<Result<List<Holder>>> result) {
        if (result.isCancelled()) {
            return;
        }
        var _ = Result.then(
                        leases.find(claim.lease, deadlineNanos),
                        lease -> lease.isEmpty()
                                ? Leases.<List<Holder>>notFound(claim.lease)
                                : tryOnce(claim, deadlineNanos))
                .thenAccept(tried -> {
                    if (tried instanceof Result.Done<List<Holder>>(List<Holder> holders)
                            && !holds(claim, holders)
                            && untilNanos - keys.port().clock().monotonicNanos() > 0) {
                        keys.port().timers().run(() -> poll(claim, untilNanos, deadlineNanos, result), POLL_NANOS);
                    } else {
                        result.complete(tried);
                    }
                });
    }

    private CompletionStage<Result<List<Holder>>> tryOnce(Claim claim, long deadlineNanos) {
        Key row = KeySpace.LOCKS.row(claim.name);
        return Result.then(
                keys.read(row, deadlineNanos),
                read -> Result.then(living(read.group(), deadlineNanos), holders -> {
                    if (holds(claim, holders) || holders.size() >= claim.holders) {
                        return Result.done(holders);
                    }
                    int free = IntStream.range(0, MAX_HOLDERS)
                            .filter(slot -> holders.stream().noneMatch(holder -> holder.slot == slot))
                            .findFirst()
                            .orElseThrow();
                    return Result.then(
                            keys.read(TOKEN_OFFSET, deadlineNanos),
                            offset -> Result.then(
                                    take(claim, read.group(), free, Sequences.numberIn(offset.group()), deadlineNanos),
                                    own -> own.isPresent()
                                            ? Result.done(Stream.concat(holders.stream(), own.stream())
                                                    .toList())
                                            : tryOnce(claim, deadlineNanos)));
                }));
    }

    /** Takes a slot unless the lock has changed. The offset is stored with the holder, whose token must not change. */
    private CompletionStage<Result<Optional<Holder>>> take(
            Claim claim, Group before, int slot, long offset, long deadlineNanos) {
        Bytes value = Bytes.utf8(claim.lease + (offset == 0 ? "" : "+" + offset) + " " + claim.value);
        Transaction take = new Transaction(unchanged(before), List.of(new Transaction.Put(key(slot), value, 0)));
        return Result.then(keys.write(KeySpace.LOCKS.row(claim.name), take, deadlineNanos), written -> {
            Receipt receipt = written.receipt().orElseThrow();
            if (!receipt.isApplied()) {
                return Result.done(Optional.empty());
            }
            Holder own = new Holder(slot, claim.lease, claim.value, receipt.version() + offset, receipt.version());
            return own.version == before.version() + 1
                    ? Result.done(Optional.of(own))
                    : confirm(claim, own, deadlineNanos);
        });
    }

    /** Another holder may have come and gone since the offset was read. If it was raised, the slot is given back. */
    private CompletionStage<Result<Optional<Holder>>> confirm(Claim claim, Holder own, long deadlineNanos) {
        return Result.then(
                keys.read(TOKEN_OFFSET, deadlineNanos),
                offset -> own.token == own.version + Sequences.numberIn(offset.group())
                        ? Result.done(Optional.of(own))
                        : Result.then(
                                release(claim.name, claim.lease, deadlineNanos),
                                released -> Result.done(Optional.empty())));
    }

    private static List<Transaction.Condition> unchanged(Group group) {
        return IntStream.range(0, MAX_HOLDERS)
                .mapToObj(Locks::key)
                .<Transaction.Condition>map(key -> new Transaction.HasVersion(
                        key, group.entry(key).map(Group.Entry::version).orElse(0L)))
                .toList();
    }

    private static boolean holds(Claim claim, List<Holder> holders) {
        return holders.stream().anyMatch(holder -> holder.lease.equals(claim.lease));
    }

    /** Gives a lock back, if the lease has it. */
    public CompletionStage<Result<Chosen>> release(Bytes name, String lease, long deadlineNanos) {
        Key row = KeySpace.LOCKS.row(name);
        return Result.then(
                keys.read(row, deadlineNanos),
                read -> all(read.group()).stream()
                        .filter(holder -> holder.lease.equals(lease))
                        .findFirst()
                        .map(own -> keys.write(
                                row,
                                Transaction.of(
                                        new Transaction.Delete(key(own.slot)),
                                        new Transaction.HasVersion(key(own.slot), own.version)),
                                deadlineNanos))
                        .orElse(Result.done(read)));
    }

    /** The holders of a lock, the oldest first. */
    public CompletionStage<Result<List<Holder>>> holders(Bytes name, long deadlineNanos) {
        return Result.then(
                keys.read(KeySpace.LOCKS.row(name), deadlineNanos), read -> living(read.group(), deadlineNanos));
    }

    private CompletionStage<Result<List<Holder>>> living(Group group, long deadlineNanos) {
        CompletionStage<Result<List<Holder>>> living = Result.done(List.of());
        for (Holder holder : all(group)) {
            living = Result.then(
                    living,
                    before -> Result.then(
                            leases.find(holder.lease, deadlineNanos),
                            lease -> Result.done(Stream.concat(before.stream(), lease.map(alive -> holder).stream())
                                    .toList())));
        }
        return living;
    }

    private static List<Holder> all(Group group) {
        List<Holder> holders = new ArrayList<>();
        group.entries().forEach((key, entry) -> {
            String[] parts = new String(entry.value().array(), StandardCharsets.UTF_8).split(" ", 2);
            String[] lease = parts[0].split("\\+", 2);
            long offset = lease.length == 2 ? Long.parseLong(lease[1]) : 0;
            holders.add(new Holder(key.array()[0], lease[0], parts[1], entry.version() + offset, entry.version()));
        });
        holders.sort(Comparator.comparingLong(Holder::token));
        return holders;
    }

    private static Bytes key(int slot) {
        return Bytes.wrap(new byte[] {(byte) slot});
    }
}
