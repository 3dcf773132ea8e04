package io.dotkv.replication.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.replication.PromisingCluster;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.HomeEpoch;
import org.junit.jupiter.api.Test;

class CallTicketsTest {
    private final PromisingCluster c = new PromisingCluster();

    @Test
    void aHomeThatHangsHoldsBackOnlyItsOwnFloor() {
        CallTickets tickets = new CallTickets(() -> Long.MAX_VALUE);
        CallTicket hanging = tickets.next(c.topology(), new HomeEpoch(1, 2));
        tickets.end(tickets.next(c.topology(), new HomeEpoch(1, 3)));

        CallTicket other = tickets.next(c.topology(), new HomeEpoch(1, 3));

        assertThat(other.sender()).isNotEqualTo(hanging.sender());
        assertThat(other.floor()).isEqualTo(other.number());
        assertThat(tickets.next(c.topology(), new HomeEpoch(2, 2)).floor()).isEqualTo(hanging.number());
    }
}
