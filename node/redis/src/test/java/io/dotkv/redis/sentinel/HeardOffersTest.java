package io.dotkv.redis.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HeardOffersTest {

    private static final NodeId ANN = new NodeId("ann");
    private static final HostPort ADDRESS = new HostPort("ann", 6379);

    private final HeardOffers offers = new HeardOffers();

    @BeforeEach
    void annOffersHerPort() {
        offers.hear(Map.of(ANN, Optional.of(ADDRESS)), _ -> true, 0);
    }

    @Test
    void anOfferThatIsTakenBackEndsAtOnce() {
        offers.hear(Map.of(ANN, Optional.empty()), _ -> true, 1);
        assertThat(offers.of(ANN)).isEmpty();
    }

    @Test
    void anOfferEndsWithItsStreamIfItsNodeDoesNotRespond() {
        offers.hear(Map.of(), _ -> false, 1);
        assertThat(offers.of(ANN)).isEmpty();
    }

    @Test
    void theOfferOfANodeThatRespondsWaitsAWhileForTheNextStream() {
        offers.hear(Map.of(), _ -> true, HeardOffers.GRACE_NANOS);
        assertThat(offers.of(ANN)).contains(ADDRESS);
        offers.hear(Map.of(), _ -> true, HeardOffers.GRACE_NANOS + 1);
        assertThat(offers.of(ANN)).isEmpty();
    }
}
