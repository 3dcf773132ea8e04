package io.dotkv.replication.route;

import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.HomeEpoch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives out the tickets of a node, and knows which of their calls are still awaited. The calls to different homes have
 * different senders. Otherwise a home that hangs would hold back the floor of all calls, whose receipts would then
 * push the needed one out of the tables. Any thread.
 */
public final class CallTickets {
    private static final int SENDERS = 16;

    private final LongSupplier random;
    private final List<LinkedHashSet<Long>> awaited =
            Stream.generate(LinkedHashSet<Long>::new).limit(SENDERS).toList();
    private long firstSender;
    private long last;

    public CallTickets(LongSupplier random) {
        this.random = random;
    }

    /** The ticket for a call to the home of an epoch. The caller must {@link #end} it. */
    public synchronized CallTicket next(Topology topology, HomeEpoch epoch) {
        firstSender = last == 0 ? random.getAsLong() : firstSender;
        int sender = epoch.home() % SENDERS;
        awaited.get(sender).add(++last);
        return new CallTicket(
                firstSender + sender,
                last,
                awaited.get(sender).getFirst(),
                topology.agreement().state().version());
    }

    /** Nobody will ask for the receipt of this ticket any more. */
    public synchronized void end(@Nullable CallTicket ticket) {
        if (ticket != null) {
            awaited.get(Math.toIntExact(ticket.sender() - firstSender)).remove(ticket.number());
        }
    }
}
