package io.dotkv.replication.command;

import io.dotkv.replication.api.IssuedTicket;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.commit.ReceiptSearch;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CallReceipt;
import java.util.concurrent.CompletionStage;

/** A ticket with the homes of the region for which it was issued. */
record SearchableTicket(ProgramTicket ticket, Topology issuedUnder, Homes homes, RequestPorts port)
        implements IssuedTicket {

    @Override
    public CompletionStage<CallReceipt> findReceipt(long deadlineNanos) {
        return new ReceiptSearch(ticket.call(), ticket.partition(), deadlineNanos, homes, port).start(issuedUnder);
    }

    @Override
    public void end() {
        homes.tickets().end(ticket.call());
    }
}
