package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.dotkv.kernel.testkit.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which nodes a client calls in a cluster with regions. Streams and locks take their nodes from the same list. */
@Tag("integration")
final class HomeRegionTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("cart:42");

    @AutoClose
    private final ScriptedNode eu1 = new ScriptedNode("eu1");

    @AutoClose
    private final ScriptedNode eu2 = new ScriptedNode("eu2");

    @AutoClose
    private final ScriptedNode us1 = new ScriptedNode("us1");

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private Caller caller;

    HomeRegionTest() throws IOException {
        for (ScriptedNode node : List.of(eu1, eu2, us1)) {
            node.region = node.name.substring(0, 2);
            node.hasRegions = true;
            node.replicas = List.of(us1, eu2, eu1);
        }
    }

    private static List<Endpoint> endpoints(ScriptedNode... nodes) {
        return Stream.of(nodes).map(node -> node.endpoint).toList();
    }

    private void connect(ScriptedNode... given) {
        caller = Caller.connect(
                new ClientSettings(endpoints(given), Credentials.NONE, true, true, 8, 1 << 20),
                Duration.ofMinutes(10),
                Retry.FAIL_OVER);
    }

    private void awaitOrder(ScriptedNode... nodes) {
        Until.isTrue("the order of the nodes", () -> caller.endpointsFor(KEY).equals(endpoints(nodes)));
    }

    @Test
    void aNodeOfAnotherRegionIsNotFound() {
        connect(eu1);
        awaitOrder(eu2, eu1);
        assertThat(caller.endpoints()).isEqualTo(endpoints(eu1, eu2));
        assertThat(us1.probes).hasValue(0);
    }

    @Test
    void aGivenNodeOfAnotherRegionComesLastAlthoughItIsThePreferredReplica() {
        connect(eu1, us1);
        awaitOrder(eu2, eu1, us1);
        assertThat(caller.endpoints()).isEqualTo(endpoints(eu1, eu2, us1));
    }

    @Test
    void theFirstEndpointNamesTheRegionAlsoWhileItIsDown() {
        eu1.close();
        connect(eu1, us1);
        awaitOrder(eu2, us1, eu1);
    }

    @Test
    void theRegionsOfMembersMeanNothingUntilTheClusterHasRegions() {
        List.of(eu1, eu2, us1).forEach(node -> node.hasRegions = false);
        connect(eu1);
        awaitOrder(us1, eu2, eu1);
    }
}
