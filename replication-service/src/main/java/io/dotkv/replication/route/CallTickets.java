package io.dotkv.replication.route;

import io.dotkv.storage.api.CallTicket;
import java.util.LinkedHashSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gives out the tickets of one sender, and knows which of their calls are still awaited. Any thread. */
public final class CallTickets {
    private final LongSupplier random;
    private final LinkedHashSet<Long> awaited = new LinkedHashSet<>();
    private long sender;
    private long last;

    public CallTickets(LongSupplier random) {
        this.random = random;
    }

    /** The caller must {@link #end} the ticket. */
    public synchronized CallTicket next(Topology topology) {
        sender = last == 0 ? random.getAsLong() : sender;
        awaited.add(++last);
        return new CallTicket(
                sender, last, awaited.getFirst(), topology.agreement().state().version());
    }

    /** Nobody will ask for the receipt of this ticket any more. */
    public synchronized void end(@Nullable CallTicket ticket) {
        if (ticket != null) {
            awaited.remove(ticket.number());
        }
    }
}
