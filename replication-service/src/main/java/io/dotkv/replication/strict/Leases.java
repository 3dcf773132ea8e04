package io.dotkv.replication.strict;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.LockOperation.Lease;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Leases: strict keys that expire unless they are kept alive. One that has ended never comes back. Any thread. */
public final class Leases {
    private final StrictKeys keys;

    public Leases(StrictKeys keys) {
        this.keys = keys;
    }

    public CompletionStage<Result<Lease>> grant(long ttlMillis, long deadlineNanos) {
        Lease lease = new Lease(keys.newName(), ttlMillis);
        Transaction put =
                Transaction.of(new Transaction.Put(Bytes.EMPTY, Bytes.wrap(Longs.toByteArray(ttlMillis)), ttlMillis));
        return Result.then(keys.write(row(lease.id()), put, deadlineNanos), chosen -> Result.done(lease));
    }

    /** Begins the time of a lease again. */
    public CompletionStage<Result<Lease>> keepAlive(String id, long deadlineNanos) {
        return Result.then(find(id, deadlineNanos), lease -> {
            if (lease.isEmpty()) {
                return notFound(id);
            }
            Transaction renew = Transaction.of(
                    new Transaction.Expire(Bytes.EMPTY, lease.get().ttlMillis()), new Transaction.Exists(Bytes.EMPTY));
            return Result.then(
                    keys.write(row(id), renew, deadlineNanos),
                    chosen -> chosen.receipt().orElseThrow().isApplied() ? Result.done(lease.get()) : notFound(id));
        });
    }

    /** Ends a lease, if it has not ended. */
    public CompletionStage<Result<Chosen>> revoke(String id, long deadlineNanos) {
        return keys.write(row(id), Transaction.of(new Transaction.Delete(Bytes.EMPTY)), deadlineNanos);
    }

    /** The group of a lease. */
    CompletionStage<Result<Group>> read(String id, long deadlineNanos) {
        return Result.then(keys.read(row(id), deadlineNanos), chosen -> Result.done(chosen.group()));
    }

    /** The groups of some leases, by id. */
    CompletionStage<Result<Map<String, Group>>> read(List<String> ids, long deadlineNanos) {
        Map<String, Group> groups = new LinkedHashMap<>();
        CompletionStage<Result<Map<String, Group>>> all = Result.done(groups);
        for (String id : ids) {
            all = Result.then(
                    all,
                    before -> Result.then(read(id, deadlineNanos), group -> {
                        groups.put(id, group);
                        return Result.done(groups);
                    }));
        }
        return all;
    }

    static boolean isAlive(Group lease) {
        return lease.entry(Bytes.EMPTY).isPresent();
    }

    private CompletionStage<Result<Optional<Lease>>> find(String id, long deadlineNanos) {
        return Result.then(
                read(id, deadlineNanos),
                group -> Result.done(group.entry(Bytes.EMPTY)
                        .map(entry ->
                                new Lease(id, Longs.fromByteArray(entry.value().array())))));
    }

    static <T> CompletionStage<Result<T>> notFound(String id) {
        return Result.refused(new Failure(
                Failure.Reason.LEASE_NOT_FOUND,
                "Lease " + id
                        + " has expired, was revoked, or was never granted. It holds no lock. Grant a new lease."));
    }

    static Key row(String id) {
        return KeySpace.LEASES.row(Bytes.utf8(id));
    }
}
