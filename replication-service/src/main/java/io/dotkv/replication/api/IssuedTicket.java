package io.dotkv.replication.api;

import io.dotkv.storage.api.CallReceipt;
import java.util.concurrent.CompletionStage;

/** A {@link ProgramTicket} at the node that forwards the program. Any thread. */
public interface IssuedTicket {

    ProgramTicket ticket();

    /**
     * Gets the receipt from the present home, which cancels the program if there is none. The stage completes on any
     * thread; with an unknown fate at the deadline.
     */
    CompletionStage<CallReceipt> findReceipt(long deadlineNanos);

    /** Lets the replicas forget the receipt. Each ticket must be ended. */
    void end();
}
