package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;

/**
 * The ticket of a forwarded script or transaction. Its sender asks the home of this partition for the receipt, so only
 * a batch that covers the partition may carry it.
 *
 * @param region the region of that home; empty in a cluster without regions
 */
public record ProgramTicket(CallTicket call, String region, PartitionId partition) {

    /** What the sender of the program is to find in the receipt; empty if that is too large. */
    public record Answered(ProgramTicket ticket, Bytes content) {

        public CallReceipt receipt() {
            return content.isEmpty() ? CallReceipt.unknown(ticket.call) : CallReceipt.answered(ticket.call, content);
        }
    }
}
