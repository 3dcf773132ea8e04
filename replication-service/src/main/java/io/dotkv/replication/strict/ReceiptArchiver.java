package io.dotkv.replication.strict;

import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.ReceiptPages;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the rows of busy groups of strict keys small. A <i>group</i> is the strict keys with the same tag in braces.
 * They share one row, which also holds their receipts, and one version, which grows with each write. This class copies
 * chosen receipts to a separate row, a {@linkplain ReceiptPages page}, and lets the group forget them when the page is
 * chosen. The coordinator of every 128th version of a group archives the receipts of the last 128 versions, so nodes
 * need not agree on who archives. After a failure, the receipts stay where they are.
 *
 * <p>Any thread.
 */
final class ReceiptArchiver {
    private static final int PAGE_VERSIONS = 128;

    /**
     * When the group's version is a multiple of this number, the page also takes all older receipts that are still in
     * the group, such as those whose archiving has failed.
     */
    private static final int CATCH_UP_VERSIONS = 8 * PAGE_VERSIONS;

    /** Archiving costs two strict writes, which fewer receipts than this are not worth. */
    private static final int LEAST_RECEIPTS = 32;

    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final StrictKeys keys;
    private final Set<Key> full = ConcurrentHashMap.newKeySet();

    ReceiptArchiver(StrictKeys keys) {
        this.keys = keys;
    }

    /** Archives receipts if that is due after a write of a group has ended. */
    void written(Key row, Result<Chosen> result) {
        if (result instanceof Result.Done<Chosen>(Chosen chosen)) {
            long version = chosen.group().version();
            if (version % PAGE_VERSIONS == 0) {
                var _ = archive(row, chosen.group(), version % CATCH_UP_VERSIONS == 0 ? 0 : version - PAGE_VERSIONS);
            }
        } else if (result instanceof Result.Failed<Chosen> failed
                && failed.failure().detail() instanceof Failure.TooManyIds
                && full.add(row)) {
            // A group that is full of receipts gets no further versions, so it cannot wait for the next 128th version.
            var _ = Result.then(keys.read(row, deadlineNanos()), read -> archive(row, read.group(), 0))
                    .whenComplete((done, failure) -> full.remove(row));
        }
    }

    /** Moves the receipts that are newer than a version out of a chosen group. Returns whether they were moved. */
    private CompletionStage<Result<Boolean>> archive(Key row, Group chosen, long afterVersion) {
        Transaction.Forget forget = new Transaction.Forget(afterVersion, chosen.version());
        List<Receipt> receipts =
                chosen.receipts().stream().filter(forget::covers).toList();
        if (receipts.size() < LEAST_RECEIPTS) {
            return Result.done(false);
        }
        Topology topology = Objects.requireNonNull(keys.port().topology().get());
        Key page = ReceiptPages.newRow(row, keys.newNumber(), topology::partitionOf);
        return Result.then(
                keys.repeat(page, new Transaction.Archive(receipts), deadlineNanos()),
                archived -> Result.then(keys.repeat(row, forget, deadlineNanos()), forgotten -> {
                    written(row, new Result.Done<>(forgotten));
                    return Result.done(true);
                }));
    }

    private long deadlineNanos() {
        return keys.port().clock().monotonicNanos() + CALL_NANOS;
    }
}
