package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.LockOperation.Claim;
import io.dotkv.replication.api.LockOperation.Holder;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads and changes the holders of locks. A lock is a group with one key, a slot, for each holder that it allows. The
 * key names a lease, and is free when that has ended. The version of the key is the fencing token, plus an offset in a
 * restored cluster.
 *
 * <p>Any thread.
 */
final class LockSlots {
    private final StrictKeys keys;
    private final Leases leases;

    /**
     * A lock as it was read.
     *
     * @param holders those with a living lease, the oldest first
     * @param groups of the lock and of these leases, by row
     */
    record State(Group group, List<Holder> holders, Map<Key, Group> groups) {
        boolean isHeldBy(String lease) {
            return holders.stream().anyMatch(holder -> holder.lease().equals(lease));
        }
    }

    LockSlots(StrictKeys keys, Leases leases) {
        this.keys = keys;
        this.leases = leases;
    }

    CompletionStage<Result<State>> read(Bytes name, long deadlineNanos) {
        Key row = KeySpace.LOCKS.row(name);
        return Result.then(keys.read(row, deadlineNanos), lock -> {
            List<Holder> all = all(lock.group());
            return Result.then(leases.read(all.stream().map(Holder::lease).toList(), deadlineNanos), read -> {
                Map<Key, Group> groups = new LinkedHashMap<>();
                groups.put(row, lock.group());
                read.forEach((lease, group) -> {
                    if (Leases.isAlive(group)) {
                        groups.put(Leases.row(lease), group);
                    }
                });
                List<Holder> living = all.stream()
                        .filter(holder -> groups.containsKey(Leases.row(holder.lease())))
                        .toList();
                return Result.done(new State(lock.group(), living, groups));
            });
        });
    }

    /** Takes a free slot unless the lock has changed. Returns all holders if it has. */
    CompletionStage<Result<Optional<List<Holder>>>> take(Claim claim, State lock, long deadlineNanos) {
        int free = IntStream.range(0, LockOperation.MAX_HOLDERS)
                .filter(slot -> lock.holders.stream().noneMatch(holder -> holder.slot() == slot))
                .findFirst()
                .orElseThrow();
        return Result.then(
                keys.read(Locks.TOKEN_OFFSET, deadlineNanos),
                offset -> Result.then(
                        take(claim, lock.group, free, offset.group().number(), deadlineNanos),
                        taken -> Result.done(taken.map(own -> Stream.concat(lock.holders.stream(), Stream.of(own))
                                .toList()))));
    }

    /** The offset is stored with the holder, whose token must not change. */
    private CompletionStage<Result<Optional<Holder>>> take(
            Claim claim, Group before, int slot, long offset, long deadlineNanos) {
        Bytes value = Bytes.utf8(claim.lease() + (offset == 0 ? "" : "+" + offset) + " " + claim.value());
        Transaction take = new Transaction(unchanged(before), List.of(new Transaction.Put(key(slot), value, 0)));
        return Result.then(keys.write(KeySpace.LOCKS.row(claim.name()), take, deadlineNanos), written -> {
            Receipt receipt = written.receipt().orElseThrow();
            if (!receipt.isApplied()) {
                return Result.done(Optional.empty());
            }
            Holder own = new Holder(slot, claim.lease(), claim.value(), receipt.version() + offset, receipt.version());
            return own.version() == before.version() + 1
                    ? Result.done(Optional.of(own))
                    : confirm(claim, own, deadlineNanos);
        });
    }

    /** Another holder may have come and gone since the offset was read. If it was raised, the slot is given back. */
    private CompletionStage<Result<Optional<Holder>>> confirm(Claim claim, Holder own, long deadlineNanos) {
        return Result.then(
                keys.read(Locks.TOKEN_OFFSET, deadlineNanos),
                offset -> own.token() == own.version() + offset.group().number()
                        ? Result.done(Optional.of(own))
                        : Result.then(
                                release(claim.name(), claim.lease(), deadlineNanos),
                                released -> Result.done(Optional.empty())));
    }

    private static List<Transaction.Condition> unchanged(Group group) {
        return IntStream.range(0, LockOperation.MAX_HOLDERS)
                .mapToObj(LockSlots::key)
                .<Transaction.Condition>map(key -> new Transaction.HasVersion(
                        key, group.entry(key).map(Group.Entry::version).orElse(0L)))
                .toList();
    }

    CompletionStage<Result<Chosen>> release(Bytes name, String lease, long deadlineNanos) {
        Key row = KeySpace.LOCKS.row(name);
        return Result.then(
                keys.read(row, deadlineNanos),
                read -> all(read.group()).stream()
                        .filter(holder -> holder.lease().equals(lease))
                        .findFirst()
                        .map(own -> keys.write(
                                row,
                                Transaction.of(
                                        new Transaction.Delete(key(own.slot())),
                                        new Transaction.HasVersion(key(own.slot()), own.version())),
                                deadlineNanos))
                        .orElse(Result.done(read)));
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
