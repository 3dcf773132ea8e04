package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.testkit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;

class OlderPeersTest {
    @Test
    void whatTheLastReleaseCannotReadIsWrittenOnlyAfterTheUpgrade() {
        Seeds.run(1, random -> {
            for (String line : List.of("setbit " + (8 << 24) + " 1", "zadd 1 " + "m".repeat(40_000))) {
                CommandedReplicas replicas = new CommandedReplicas(random);
                Host host = replicas.hosts.getFirst();
                PeerProgress peers = host.peer.replica.maintenance().peers();

                peers.announced(Feature.OLDEST_FORMAT);
                assertThatThrownBy(() -> replicas.run(host, line)).hasMessageContaining("a release of format 7");
                assertThat(replicas.run(host, "exists")).containsExactly("0");

                peers.announced(Feature.CURRENT_FORMAT);
                replicas.run(host, line);
                assertThat(replicas.run(host, "exists")).containsExactly("1");
            }
        });
    }
}
