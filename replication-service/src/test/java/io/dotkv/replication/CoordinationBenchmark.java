package io.dotkv.replication;

import com.sun.management.ThreadMXBean;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageCall;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What coordination alone costs: quorum puts and gets over three storages that answer at once. Run by hand; prints
 * microseconds and bytes allocated per operation, of one thread.
 */
final class CoordinationBenchmark {
    private static final List<NodeId> NODES = List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
    private static final Bytes PAYLOAD = Bytes.wrap(new byte[1024]);
    private static final int ROUND = 200_000;

    private CoordinationBenchmark() {}

    public static void main(String[] arguments) throws InterruptedException {
        try (ThreadScheduler scheduler =
                        new ThreadScheduler("scheduler", (thread, failure) -> failure.printStackTrace());
                LocalReplication replication = new LocalReplication(
                        new FixedCluster(256, NODES),
                        Optional.of(new InstantStorage()),
                        (_, member) -> Optional.of(INSTANT.get(NODES.indexOf(member.node()))),
                        (member, isFar) -> {},
                        new ReplicationPorts(
                                new SystemClock(),
                                scheduler,
                                scheduler,
                                Runnable::run,
                                new SeededRandom(1),
                                ReplicationSettings.DEFAULTS,
                                why -> {}))) {
            while (!replication.status().assigned()) {
                Thread.onSpinWait();
            }
            ContextToken context = put(replication, 0, Optional.empty());
            for (int round = 0; round < 8; round++) {
                measure("put", number -> put(replication, number, Optional.empty()));
                measure("put with context", number -> put(replication, 0, Optional.of(context)));
                measure("get", number -> get(replication, number));
            }
        }
    }

    private static final List<InstantStorage> INSTANT =
            List.of(new InstantStorage(), new InstantStorage(), new InstantStorage());

    private static ContextToken put(LocalReplication replication, int number, Optional<ContextToken> context) {
        Result<AppliedWrite> result = replication
                .write(new Operation.Write(
                        Key.of("key " + number),
                        Optional.of(PAYLOAD),
                        context,
                        Consistency.QUORUM,
                        "id",
                        System.nanoTime() + 5_000_000_000L))
                .toCompletableFuture()
                .join();
        return result.orElseThrow().context();
    }

    private static void get(LocalReplication replication, int number) {
        Result<PlainValues> result = replication
                .read(new Operation.Read(
                        Key.of("key " + number), Consistency.QUORUM, System.nanoTime() + 5_000_000_000L))
                .toCompletableFuture()
                .join();
        if (!(result instanceof Result.Done)) {
            throw new IllegalStateException(result.toString());
        }
    }

    private static void measure(String name, Consumer<Integer> operation) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        long nanos = threads.getCurrentThreadCpuTime();
        for (int number = 0; number < ROUND; number++) {
            operation.accept(number);
        }
        nanos = threads.getCurrentThreadCpuTime() - nanos;
        bytes = threads.getCurrentThreadAllocatedBytes() - bytes;
        System.out.printf(
                Locale.ROOT,
                "%-18s %6.2f us %6d bytes%n",
                name,
                (double) nanos / ROUND / TimeUnit.MICROSECONDS.toNanos(1),
                bytes / ROUND);
    }

    /** Answers at once and keeps nothing. */
    private static final class InstantStorage extends UnreachableStorage {
        private static final Actor ACTOR = new Actor(1, 1);
        private static final Row ROW = new Row(
                List.of(new Leaf(new Dot(ACTOR, 9), Bytes.EMPTY, HybridTime.ofMillis(1), PAYLOAD)),
                DotSet.upTo(ACTOR, 9).union(DotSet.upTo(new Actor(2, 1), 7)).union(DotSet.upTo(new Actor(3, 1), 8)));
        private long counter;

        InstantStorage() {
            super(new NodeId("instant"));
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case Requests.Assume it -> it.answeredBy(assume());
                case Requests.Read it -> it.answeredBy(done(new Row(ROW.leaves(), ROW.context())));
                case Requests.Apply it -> it.answeredBy(done(new Confirmation(1, 0)));
                case Requests.Clocks it -> it.answeredBy(clocks());
                default -> super.call(call);
            };
        }

        private CompletionStage<Outcome<AssignmentAck>> assume() {
            return done(new AssignmentAck(1, Optional.of(ACTOR), 1, 0, "", List.of(), List.of(), List.of()));
        }

        @Override
        public void mutate(Requests.Mutate request, MutationListener listener) {
            Delta delta = MultiValueRegister.replaceCovered(
                    request.key(),
                    new Dot(ACTOR, ++counter),
                    HybridTime.ofMillis(1),
                    PAYLOAD,
                    new VersionVector(request.context().orElse(DotSet.EMPTY)));
            listener.assigned(new StampedWrite(delta, 0, false));
            listener.ended(Outcome.done(new Confirmation(1, 0)));
        }

        private CompletionStage<Outcome<List<PartitionClock>>> clocks() {
            return done(List.of());
        }

        @Override
        public CompletionStage<Outcome<Integer>> pull(
                Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
            return done(0);
        }

        @Override
        public boolean isReachable() {
            return true;
        }

        private static <T> CompletionStage<Outcome<T>> done(T value) {
            return CompletableFuture.completedFuture(Outcome.done(value));
        }
    }
}
