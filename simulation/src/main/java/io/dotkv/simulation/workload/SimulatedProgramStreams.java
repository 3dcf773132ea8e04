package io.dotkv.simulation.workload;

import io.dotkv.kernel.NodeId;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramHost;
import io.dotkv.redis.forward.ProgramStreams;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.replication.api.Principal;
import io.dotkv.simulation.machine.NodeNetwork;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.machine.SimulatedStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The streams on which one node forwards scripts and transactions to a home, over the simulated network.
 *
 * @param hosts gives the {@link ProgramHost} that runs forwarded programs in a node's current process
 */
record SimulatedProgramStreams(
        NodeNetwork network, SimulatedNode self, List<SimulatedNode> nodes, Function<SimulatedNode, ProgramHost> hosts)
        implements ProgramStreams {

    @Override
    public @Nullable Sender<ToHome> open(NodeId home, Receiver<FromHome> answers) {
        SimulatedNode there = nodes.stream()
                .filter(node -> node.id().equals(home))
                .findFirst()
                .orElse(null);
        SimulatedStream stream =
                there == null ? null : SimulatedStream.open(network, self.endpoint(), there, answers::broken);
        if (there == null || stream == null) {
            return null;
        }
        Receiver<ToHome> host = hosts.apply(there)
                .accept(
                        self.id().name(),
                        Principal.ANONYMOUS,
                        there.endpoint().scheduler(),
                        new End<>(
                                stream, message -> stream.toClient(nameOf(message), () -> answers.received(message))));
        stream.onBrokenAtServer(host::broken);
        return new End<>(stream, message -> stream.toServer(nameOf(message), () -> host.received(message)));
    }

    private static String nameOf(Object message) {
        return "program line: " + message.getClass().getSimpleName();
    }

    private record End<T>(SimulatedStream stream, Consumer<T> sender) implements Sender<T> {

        @Override
        public void send(T message) {
            sender.accept(message);
        }

        @Override
        public boolean isBehind() {
            return false;
        }

        @Override
        public void close() {
            stream.close();
        }
    }
}
