package io.dotkv.storage.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerFormatsTest {
    private static final List<Integer> PEERS = List.of(2, 3);

    private final PeerFormats formats = new PeerFormats(new HeapEngine(), new EngineKeys(new PartitionId(0)));

    @Test
    void peersThatAnnounceNothingAreKnownByTheirPulls() {
        formats.reported(2, true, PEERS);
        assertThat(formats.lowestOf(PEERS)).isZero();
        formats.reported(3, true, PEERS);
        assertThat(formats.lowestOf(PEERS)).isEqualTo(4);
    }

    @Test
    void theAnnouncedFormatHoldsUnlessAPullShowsAnOlderStorage() {
        formats.announced(5);
        assertThat(formats.lowestOf(PEERS)).isEqualTo(5);
        formats.reported(2, false, PEERS);
        assertThat(formats.lowestOf(PEERS)).isEqualTo(2);
        formats.reported(2, true, PEERS);
        assertThat(formats.lowestOf(PEERS)).isEqualTo(5);
    }
}
