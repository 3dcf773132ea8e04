package io.dotkv.storage.shard;

import com.sun.management.ThreadMXBean;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.ports.Workers;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.system.ThreadWorkers;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the Java code of a storage costs for a put and a get, run by hand. One thread drives the shards of three
 * storages, whose engines are hash maps. Each coordinates a third of the puts and applies the others, in batches of
 * about 20: values of 1 KiB, 100,000 zipfian keys, random request ids.
 *
 * <p>Arguments: how many rounds (12), how many partitions (64).
 */
final class ShardBenchmark {
    private static final int KEYS = 100_000;
    private static final int OPERATIONS = 42_000;
    private static final int OWN_PUTS = 7;
    private static final long NEVER = System.nanoTime() + Long.MAX_VALUE / 2;
    private static final Bytes VALUE = Bytes.wrap(new byte[1024]);

    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Node> nodes;

    private ShardBenchmark(int partitions) {
        nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new Node(number, partitions))
                .toList();
    }

    public static void main(String[] arguments) {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 12;
        ShardBenchmark benchmark = new ShardBenchmark(arguments.length > 1 ? Integer.parseInt(arguments[1]) : 64);
        for (int round = 0; round < rounds; round++) {
            benchmark.round();
        }
    }

    private void round() {
        Key[] keys = new Key[OPERATIONS];
        String[] ids = new String[OPERATIONS];
        // With an exponent of 1, the logarithm of the rank is uniform.
        Arrays.setAll(keys, _ -> Key.of("bench:" + (1_000_000_000 + (int) Math.pow(KEYS, random.nextDouble()))));
        Arrays.setAll(ids, _ -> new UUID(random.nextLong(), random.nextLong()).toString());
        nodes.forEach(node -> node.engine.rowReads = node.engine.rowWrites = 0);
        String put = costOf(() -> put(keys, ids));
        double all = OPERATIONS * nodes.size();
        double reads = nodes.stream().mapToLong(node -> node.engine.rowReads).sum() / all;
        double writes = nodes.stream().mapToLong(node -> node.engine.rowWrites).sum() / all;
        System.out.printf(
                "on each node: put %s, %.3f rows read, %.3f written; get %s%n",
                put, reads, writes, costOf(() -> get(keys)));
    }

    private String costOf(Runnable work) {
        long nanos = threads.getCurrentThreadCpuTime();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        work.run();
        double all = OPERATIONS * nodes.size();
        return String.format(
                "%.2f µs, %.0f B",
                (threads.getCurrentThreadCpuTime() - nanos) / all / 1e3,
                (threads.getCurrentThreadAllocatedBytes() - bytes) / all);
    }

    private void put(Key[] keys, String[] ids) {
        for (int next = 0; next < OPERATIONS; next += OWN_PUTS) {
            Node node = nodes.get(next / OWN_PUTS % nodes.size());
            // Which connection a node reads first is a matter of chance.
            int first = random.nextInt(nodes.size());
            for (int turn = 0; turn < nodes.size(); turn++) {
                int sender = (first + turn) % nodes.size();
                node.receive(sender);
                for (int put = next; sender == node.index && put < next + OWN_PUTS; put++) {
                    node.storage.mutate(
                            new Requests.Mutate(1, keys[put], Optional.of(VALUE), Optional.empty(), ids[put], NEVER),
                            new FanOut(node, ids[put]));
                }
            }
            node.commit();
        }
    }

    private void get(Key[] keys) {
        for (Key key : keys) {
            for (Node node : nodes) {
                var _ = node.storage.call(new Requests.Read(1, key, NEVER));
            }
        }
    }

    private final class FanOut implements MutationListener {
        private final Node sender;
        private final String id;

        FanOut(Node sender, String id) {
            this.sender = sender;
            this.id = id;
        }

        @Override
        public void assigned(StampedWrite write) {
            Requests.Apply apply = new Requests.Apply(1, write.delta(), id, NEVER);
            for (int other = 1; other < nodes.size(); other++) {
                Node receiver = nodes.get((sender.index + other) % nodes.size());
                receiver.arrived.get(sender.index).add(apply);
            }
        }

        @Override
        public void ended(Outcome<Confirmation> outcome) {
            if (!(outcome instanceof Outcome.Done)) {
                throw new AssertionError(outcome);
            }
        }
    }

    /** A storage whose shard runs when it is told to. */
    private static final class Node implements Workers, ShardDriver {
        private final int index;
        private final Workers others = new ThreadWorkers();
        private final HashEngine engine = new HashEngine();
        private final List<List<Requests.Apply>> arrived =
                List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        private final LocalStorage storage;
        private @Nullable Shard shard;

        Node(int number, int partitions) {
            index = number - 1;
            StorageSettings usual = StorageSettings.defaults(StorageSettings.Durability.SYNC, 2);
            storage = new LocalStorage(
                    engine,
                    new MemoryIdentityStore(),
                    usual.with(usual.replicas().withSummaryBytes(12 << 20)),
                    new StoragePorts(new SystemClock(), new SeededRandom(number), "boot", this, _ -> {}));
            Assignment assignment = new Assignment(
                    "c".repeat(32),
                    new NodeId("n" + number),
                    number,
                    1,
                    0,
                    1,
                    partitions,
                    StorageRig.held(partitions, 1, List.of()),
                    List.of(),
                    Retirements.NONE);
            var _ = storage.call(new Requests.Assume(assignment))
                    .toCompletableFuture()
                    .join();
        }

        void receive(int sender) {
            for (Requests.Apply apply : arrived.get(sender)) {
                var _ = storage.call(apply);
            }
            arrived.get(sender).clear();
        }

        void commit() {
            Shard driven = Objects.requireNonNull(shard);
            if (driven.compute()) {
                driven.commit();
            }
            driven.upkeepIfDue();
        }

        @Override
        public ShardDriver shardDriver(String name) {
            return this;
        }

        @Override
        public Pool readers(int count) {
            return others.readers(count);
        }

        @Override
        public Scheduler timer() {
            return others.timer();
        }

        @Override
        public void start(Shard started) {
            shard = started;
        }

        @Override
        public void wake() {}

        @Override
        public void stop() {}

        @Override
        public void close() {
            others.close();
        }
    }

    /** Has rows in a hash map, and drops log records and names, which nobody asks for here. */
    private static final class HashEngine extends ForwardingEngine implements Engine.Changes {
        private static final int KIND = 2;
        private static final int ROW = 1;
        private static final int LOG = 2;
        private static final int NAME = 10;

        private final Map<Bytes, byte[]> rows = HashMap.newHashMap(KEYS);
        private Batch rest = new Batch();
        private long rowReads;
        private long rowWrites;

        HashEngine() {
            super(new HeapEngine());
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            if (key[KIND] != ROW) {
                return key[KIND] == NAME ? null : super.get(key);
            }
            rowReads++;
            byte[] row = rows.get(Bytes.wrap(key));
            return row == null ? null : row.clone();
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return get(key);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            batch.applyTo(this);
            if (!rest.isEmpty()) {
                super.write(rest, sync);
                rest = new Batch();
            }
        }

        @Override
        public void put(byte[] key, byte[] value) {
            if (key[KIND] == ROW) {
                rowWrites++;
                rows.put(Bytes.wrap(key), value);
            } else if (key[KIND] != LOG && key[KIND] != NAME) {
                rest.put(key, value);
            }
        }

        @Override
        public void delete(byte[] key) {
            if (rows.remove(Bytes.wrap(key)) == null) {
                rest.delete(key);
            }
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            rest.deleteRange(from, to);
        }
    }
}
