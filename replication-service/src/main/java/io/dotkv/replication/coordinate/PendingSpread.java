package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends the change of a command to the other replicas, until its level is reached. The change has its dots, so it can
 * be sent any number of times: after a failure all replicas get it again, under the newest layout.
 *
 * <p>Answers come on any thread.
 */
public final class PendingSpread {

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Stands for the command in a coordination, which asks nobody to assign it a dot. */
    private static final Mutation<ContextToken> ASSIGNED = new Mutation.Typed<>(Update.renewal(0));

    private final Operation.Write write;
    private final StampedWrite made;
    private final RequestPorts port;
    private final Consumer<Result<Integer>> onEnd;
    private final long giveUpNanos;

    /** @param onEnd is told once how many replicas have confirmed the change, or that its outcome is unknown */
    public PendingSpread(
            Delta delta, String requestId, RunCommands of, RequestPorts port, Consumer<Result<Integer>> onEnd) {
        this.write = new Operation.Write(delta.key(), ASSIGNED, of.level(), requestId, of.deadlineNanos());
        this.made = new StampedWrite(delta, 0, false);
        this.port = port;
        this.onEnd = onEnd;
        this.giveUpNanos = of.deadlineNanos() - 2 * AGAIN_NANOS;
    }

    /** @param fence with which the replica of this node has made the change durable */
    public void start(Topology topology, NodeId origin, long fence) {
        new Round(topology).decide(coordination -> coordination.executed(made, origin, fence));
    }

    private Round again() {
        return new Round(Objects.requireNonNull(port.topology().get()));
    }

    private final class Round {

        private final Topology topology;
        private final ReplicaClient[] replicas;
        private final WriteCoordination coordination;

        Round(Topology topology) {
            PartitionId partition = topology.partitionOf(write.key());
            this.topology = topology;
            this.replicas = topology.preferred(partition);
            this.coordination = new WriteCoordination(
                    write,
                    topology.candidates(partition, replicas, write.level()),
                    partition,
                    topology.tokens(),
                    topology.agreement().state().version());
        }

        void decide(Function<WriteCoordination, List<WriteEffect>> decision) {
            List<WriteEffect> effects;
            synchronized (this) {
                effects = decision.apply(coordination);
            }
            effects.forEach(this::carryOut);
        }

        private void carryOut(WriteEffect effect) {
            switch (effect) {
                case WriteEffect.Apply(int replica, Delta delta) -> apply(replica, delta);
                case WriteEffect.Unconfirmed(int replica) -> port.unconfirmed(replicas[replica]);
                case WriteEffect.AskAgain doubted -> again().decide(next -> next.askAgain(doubted));
                case WriteEffect.Answer(Result<AppliedWrite> answer) -> answered(answer);
                case WriteEffect.Mutate _, WriteEffect.Keep _ ->
                    throw new IllegalStateException("the change has its dots, and no fallbacks");
            }
        }

        private void apply(int replica, Delta delta) {
            replicas[replica].apply(
                    new Requests.Apply(topology.placement(), delta, write.requestId(), write.deadlineNanos()),
                    outcome -> {
                        topology.saw(outcome);
                        decide(running -> running.applied(replica, outcome));
                    });
        }

        private void answered(Result<AppliedWrite> answer) {
            if (answer instanceof Result.Done
                    || giveUpNanos - port.clock().monotonicNanos() <= 0
                    || port.admission().isClosed()) {
                onEnd.accept(answer.map(applied -> applied.acknowledgedBy().size()));
            } else {
                port.timers().run(() -> again().decide(next -> next.goOn(made, List.of())), AGAIN_NANOS);
            }
        }
    }
}
