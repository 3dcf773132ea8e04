package io.dotkv.storage.strict;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.ReceiptIndex;
import io.dotkv.storage.api.strict.ReceiptPages;
import io.dotkv.storage.api.strict.TransactionId;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The receipts in the {@linkplain ReceiptPages pages} of a partition, as its proposer sees them under one ballot. The
 * first search reads all pages. So it must not begin before the replica has all that was chosen under lower ballots.
 *
 * <p>One thread, the shard's. Times are monotonic.
 */
final class ArchivedReceipts {
    private final RowWriter rows;
    private @Nullable ReceiptIndex index;

    ArchivedReceipts(RowWriter rows) {
        this.rows = rows;
    }

    /**
     * The newest receipt of an id in the pages of a group.
     *
     * @param now gives the present state of a proposal
     */
    Optional<Receipt> find(Key group, TransactionId id, Function<Proposal, Group> now, long nowMillis)
            throws DamagedRowException, MalformedException {
        if (index == null) {
            ReceiptIndex read = new ReceiptIndex();
            for (Key page : rows.keys(KeySpace.RECEIPTS.prefix())) {
                if (ReceiptPages.isPage(page)) {
                    read.add(page, page(page, now).receipts(), nowMillis);
                }
            }
            index = read;
        }
        Optional<Receipt> newest = Optional.empty();
        for (Key page : index.pagesWith(group, id)) {
            Optional<Receipt> found = page(page, now).receipt(id);
            if (found.isPresent()
                    && (newest.isEmpty() || found.get().version() > newest.get().version())) {
                newest = found;
            }
        }
        return newest;
    }

    private Group page(Key key, Function<Proposal, Group> now) throws DamagedRowException, MalformedException {
        return Proposal.newest(List.of(rows.row(key))).map(now).orElse(Group.empty(0));
    }

    /** A page is about to be proposed under the ballot. */
    void add(Key page, List<Receipt> receipts, long nowMillis) throws ImpossibleChangeException {
        if (!ReceiptPages.isPage(page) || (index != null && index.isFull())) {
            throw new ImpossibleChangeException("the partition takes no such page of receipts at present");
        } else if (index != null) {
            index.add(page, receipts, nowMillis);
        }
    }

    void dropOld(long nowMillis) {
        if (index != null) {
            index.dropOld(nowMillis);
        }
    }
}
