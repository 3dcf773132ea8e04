package io.dotkv.storage.commit;

import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The receipts of the committed batches that a storage knows, as in the client table of Viewstamped Replication. A
 * receipt stays until a later ticket of its sender has a higher floor. If memory runs out, the table raises the floor
 * itself, so a missing receipt above the floor always means that the call has not run.
 *
 * <p>One thread at a time.
 */
public final class ReceiptTable {
    private static final int ENTRY_BYTES = 160;
    private static final int MAX_SENDERS = 16_384;

    private final long maxBytes;
    /** The sender whose last receipt is the oldest comes first. */
    private final LinkedHashMap<Long, OfSender> senders = new LinkedHashMap<>();

    private long bytes;

    private static final class OfSender {
        final TreeMap<Long, CallReceipt> byNumber = new TreeMap<>();
        long floor;
        long bytes;
    }

    public ReceiptTable(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public void add(CallReceipt receipt) {
        CallTicket ticket = receipt.ticket();
        OfSender sender = Objects.requireNonNullElseGet(senders.get(ticket.sender()), OfSender::new);
        senders.putLast(ticket.sender(), sender);
        if (sender.byNumber.putIfAbsent(ticket.number(), receipt) == null) {
            bytes += weightOf(receipt);
            sender.bytes += weightOf(receipt);
        }
        raise(sender, ticket.floor());
        if (senders.size() > MAX_SENDERS) {
            raise(senders.pollFirstEntry().getValue(), Long.MAX_VALUE);
        }
        while (bytes > maxBytes) {
            // A slow call holds back the floor of its sender, whose other receipts then fill the table.
            dropOldest(Collections.max(senders.sequencedValues(), Comparator.comparingLong(each -> each.bytes)));
        }
    }

    private void dropOldest(OfSender sender) {
        raise(sender, sender.byNumber.firstKey() + 1);
    }

    private void raise(OfSender sender, long floor) {
        sender.floor = Math.max(sender.floor, floor);
        while (!sender.byNumber.isEmpty() && sender.byNumber.firstKey() < sender.floor) {
            long freed = weightOf(sender.byNumber.pollFirstEntry().getValue());
            bytes -= freed;
            sender.bytes -= freed;
        }
    }

    private static long weightOf(CallReceipt receipt) {
        return (long) ENTRY_BYTES + receipt.replies().length();
    }

    /** The receipt of a call, which is of an unknown fate below the floor. Null if the call may still run. */
    public @Nullable CallReceipt find(CallTicket ticket) {
        OfSender sender = senders.get(ticket.sender());
        if (sender == null) {
            return null;
        }
        return ticket.number() < sender.floor ? CallReceipt.unknown(ticket) : sender.byNumber.get(ticket.number());
    }

    /** What another table has to add in order to know all that this one does. The number 0 only carries a floor. */
    public List<CallReceipt> all() {
        List<CallReceipt> all = new ArrayList<>();
        senders.forEach((id, sender) -> {
            all.add(CallReceipt.unknown(new CallTicket(id, 0, Math.max(1, sender.floor), 0)));
            all.addAll(sender.byNumber.values());
        });
        return all;
    }
}
