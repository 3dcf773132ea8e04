package io.dotkv.kernel.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.LossyLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SimulatedNetworkTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimulatedTime time = new SimulatedTime(1);
    private final SimulatedNetwork<Node> network =
            new SimulatedNetwork<>(new SeededRandom(1), new LossyLinks(10, 0), (_, _) -> {});
    private final Node a = listening("a");
    private final Node b = listening("b");
    private final List<String> reached = new ArrayList<>();

    private record Node(Host host, Scheduler scheduler) implements SimulatedNetwork.Endpoint {}

    private Node listening(String name) {
        Node node = new Node(network.addHost(name), time.process());
        network.listen(node);
        return node;
    }

    /** The name of the host that has answered, or why none has. */
    private String call(String address) {
        CompletableFuture<String> answer = network.request(a, address, "call", SECOND, false, there -> {
                    reached.add(there.host.name());
                    return CompletableFuture.completedFuture(there.host.name());
                })
                .toCompletableFuture()
                .exceptionally(Throwable::getMessage);
        time.runFor(SECOND);
        return answer.getNow("no end");
    }

    @Test
    void aCutHoldsInOneDirectionUntilItIsMended() {
        network.cut(b.host, a.host);
        assertThat(call("b:3000")).isEqualTo("no answer in time");
        assertThat(reached).containsExactly("b");
        network.mendAll();
        assertThat(call("b:3000")).isEqualTo("b");
    }

    @Test
    void aLostRequestReachesNobody() {
        network.use(new LossyLinks(10, 100));
        assertThat(call("b:3000")).isEqualTo("no answer in time");
        assertThat(reached).isEmpty();
    }

    @Test
    void aHostWhoseProcessHasEndedRefusesAndAnUnknownAddressIsSilent() {
        network.ended(b);
        assertThat(call("b:3000")).isEqualTo("connection refused");
        assertThat(call("nobody:3000")).isEqualTo("no answer in time");
    }

    @Test
    void aCallReachesTheHostThatHasTheAddressNow() {
        network.swapAddresses(b.host, listening("c").host);
        assertThat(call("b:3000")).isEqualTo("c");
    }
}
