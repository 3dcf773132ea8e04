package io.dotkv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.identity.FileIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.shard.ShardSettings;
import io.dotkv.storage.system.ThreadWorkers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one node in a folder, on the durable engine of the class path: started, used and stopped by tests,
 * which therefore run in an engine's module.
 */
public final class StorageRig implements AutoCloseable {
    public static final int PARTITIONS = 4;
    private static final String CLUSTER = "c".repeat(32);

    private static long seed = 1;

    final Path folder;
    final int node;
    /** What the storage said was fatal. */
    public final List<Throwable> fatal = Collections.synchronizedList(new ArrayList<>());

    private StorageSettings settings = settings(StorageSettings.Durability.SYNC);
    private String machineBoot = "boot 1";
    private String engineName = System.getProperty("dotkv.engine", "");
    private boolean isAlone;
    private boolean isAccepted;
    private int boot;
    private long life;
    private volatile Runnable onFatal = () -> {};
    private Function<ScriptedEngine, Engine> around = engine -> engine;
    private volatile @Nullable ScriptedEngine engine;
    private Retirements retirements = Retirements.NONE;
    private long placement = 1;
    private Optional<List<HeldPartition>> held = Optional.empty();
    private Optional<LocalStorage> storage = Optional.empty();

    public StorageRig(Path folder, int node) {
        this.folder = folder;
        this.node = node;
    }

    public static StorageSettings settings(StorageSettings.Durability durability) {
        return new StorageSettings(
                new StorageSettings.Threads(2, 2),
                new ShardSettings(durability == StorageSettings.Durability.SYNC, 1000, 8L << 20, Duration.ofMinutes(1)),
                new ReplicaSettings(KeyLimits.DEFAULT.withSiblings(5), 1000),
                Duration.ofHours(1),
                1 << 20);
    }

    StorageRig with(StorageSettings changed) {
        settings = changed;
        return this;
    }

    /** On this engine, and not on the first durable one or that of the property {@code dotkv.engine}. */
    StorageRig on(String name) {
        engineName = name;
        return this;
    }

    StorageRig onMachineBoot(String boot) {
        machineBoot = boot;
        return this;
    }

    /** Its folder is a copy that stands for the original, as it was found after a crash. */
    StorageRig takingCopyForOriginal() {
        FileIdentityStore identities = new FileIdentityStore(folder.resolve("identity"), false);
        identities.load().ifPresent(identities::save);
        return this;
    }

    /** Its partitions have no other replicas. */
    StorageRig alone() {
        isAlone = true;
        return this;
    }

    /** Somebody says that its data is the newest there is, whatever it looks like. */
    StorageRig accepted() {
        isAccepted = true;
        return this;
    }

    /** What was agreed on about former boots. */
    StorageRig retiring(Retirements agreed) {
        retirements = agreed;
        return this;
    }

    /** These are its partitions under this placement, when it is given its next assignment. */
    StorageRig holding(long layout, HeldPartition... partitions) {
        placement = layout;
        held = Optional.of(List.of(partitions));
        return this;
    }

    /** Gives it its present partitions, and says which were handed over. */
    AssignmentAck assume(ReleasedPartition... handedOver) {
        Assignment next = assignment(boot, life, placement);
        return done(storage()
                .call(new Requests.Assume(new Assignment(
                        next.clusterId(),
                        next.node(),
                        next.nodeNumber(),
                        next.boot(),
                        next.formerLife(),
                        next.placement(),
                        next.partitions(),
                        next.held(),
                        List.of(handedOver),
                        next.retirements()))));
    }

    /** Puts something between the storage and its engine, each time it is opened. */
    StorageRig around(Function<ScriptedEngine, Engine> wrapper) {
        around = wrapper;
        return this;
    }

    /** What happens when the storage has said that something is fatal. */
    StorageRig onFatal(Runnable happening) {
        onFatal = happening;
        return this;
    }

    private void failed(Throwable why) {
        fatal.add(why);
        onFatal.run();
    }

    private Engine openEngine() {
        EngineProvider provider = EngineProvider.all().stream()
                .filter(each -> engineName.isEmpty() || each.name().equals(engineName))
                .filter(EngineProvider::isDurable)
                .findFirst()
                .orElseThrow();
        try {
            return provider.open(
                    new EngineSettings(folder.resolve("engine"), 8 << 20, 8 << 20, EngineSettings.Compression.LZ4)
                            .withShards(settings.threads().shards()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the storage, which knows nothing of its node yet. */
    public LocalStorage open() {
        ScriptedEngine scripted = new ScriptedEngine(openEngine());
        engine = scripted;
        LocalStorage opened = new LocalStorage(
                around.apply(scripted),
                new FileIdentityStore(folder.resolve("identity"), isAccepted),
                settings,
                new StoragePorts(
                        new SystemClock(), new SeededRandom(seed++), machineBoot, new ThreadWorkers(), this::failed));
        storage = Optional.of(opened);
        return opened;
    }

    /** Starts the storage, gives it its mandate and a boot, as if there was a cluster that agrees; what it is then. */
    public AssignmentAck start() {
        open();
        AssignmentAck opened = done(storage().call(new Requests.Assume(assignment())));
        boot = Math.max(boot, opened.lastBoot()) + 1;
        long formerLife = life;
        life = opened.life();
        return done(storage().call(new Requests.Assume(assignment(boot, formerLife, placement))));
    }

    AssignmentAck restart() {
        close();
        return start();
    }

    /** The engine that was opened last. */
    public ScriptedEngine engine() {
        return Objects.requireNonNull(engine, "the storage was never opened");
    }

    public LocalStorage storage() {
        return storage.orElseThrow();
    }

    @Override
    public void close() {
        storage.ifPresent(LocalStorage::close);
        storage = Optional.empty();
    }

    public Assignment assignment() {
        return assignment(0, life, placement);
    }

    public Assignment assignment(int agreedBoot, long formerLife, long layout) {
        return assignment(
                CLUSTER,
                "n" + node,
                node,
                agreedBoot,
                formerLife,
                layout,
                held.orElseGet(() -> held(PARTITIONS, layout, isAlone ? List.of() : others(node))));
    }

    private static List<Integer> others(int node) {
        return IntStream.rangeClosed(1, 3)
                .filter(other -> other != node)
                .boxed()
                .toList();
    }

    /** All partitions of a cluster, which these other nodes hold as well. */
    public static List<HeldPartition> held(int partitions, long placement, List<Integer> others) {
        return IntStream.range(0, partitions)
                .mapToObj(PartitionId::new)
                .map(partition -> new HeldPartition(
                        partition, placement, false, others, new HeldPartition.Donors(others, others.size())))
                .toList();
    }

    /** The assignment of a node, of another cluster or with another name or number maybe. */
    public Assignment assignment(
            String cluster,
            String name,
            int number,
            int agreedBoot,
            long formerLife,
            long placement,
            List<HeldPartition> held) {
        return new Assignment(
                cluster,
                new NodeId(name),
                number,
                agreedBoot,
                formerLife,
                placement,
                PARTITIONS,
                held,
                List.of(),
                retirements);
    }

    /** The assignment of node 1 with the only partition of a cluster. */
    public static Assignment ofOnePartition(int agreedBoot, long formerLife) {
        return new Assignment(
                CLUSTER,
                new NodeId("n1"),
                1,
                agreedBoot,
                formerLife,
                1,
                1,
                held(1, 1, others(1)),
                List.of(),
                Retirements.NONE);
    }

    public static Requests.Mutate deleting(String key) {
        return new Requests.Mutate(1, Key.of(key), Optional.empty(), Optional.empty(), "", soon());
    }

    public static Requests.Scan scanning(int limit) {
        return new Requests.Scan(1, Bytes.EMPTY, Bytes.EMPTY, limit, Set.of(), soon());
    }

    public static Requests.Mutate putting(String key, String value) {
        return putting(key, value, Optional.empty(), "");
    }

    public static Requests.Mutate putting(String key, String value, Optional<DotSet> context, String requestId) {
        return new Requests.Mutate(1, Key.of(key), Optional.of(Bytes.utf8(value)), context, requestId, soon());
    }

    /** What a mutation's listener was told. */
    public static final class Told implements MutationListener {
        final CompletableFuture<StampedWrite> assigned = new CompletableFuture<>();
        public final CompletableFuture<Outcome<Confirmation>> ended = new CompletableFuture<>();

        @Override
        public void assigned(StampedWrite stamped) {
            assigned.complete(stamped);
        }

        @Override
        public void ended(Outcome<Confirmation> outcome) {
            ended.complete(outcome);
        }
    }

    public Told mutate(Requests.Mutate request) {
        Told told = new Told();
        storage().mutate(request, told);
        return told;
    }

    /** Carries a mutation out; its delta. */
    public StampedWrite done(Requests.Mutate request) {
        Told told = mutate(request);
        done(told.ended);
        return await(told.assigned);
    }

    public Delta put(String key, String value) {
        return done(putting(key, value)).delta();
    }

    Delta put(String key, byte[] value) {
        return done(new Requests.Mutate(1, Key.of(key), Optional.of(Bytes.wrap(value)), Optional.empty(), "", soon()))
                .delta();
    }

    /** Flips a bit of the stopped storage, wherever its files have these bytes. */
    void flipBitIn(byte[] part) throws IOException {
        int flipped = 0;
        try (Stream<Path> files = Files.list(folder.resolve("engine"))) {
            for (Path file : files.filter(any -> any.toString().matches(".*[.](sst|blob|segment)"))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int at = com.google.common.primitives.Bytes.indexOf(bytes, part);
                if (at >= 0) {
                    bytes[at] ^= 1;
                    Files.write(file, bytes);
                    flipped++;
                }
            }
        }
        assertThat(flipped).isPositive();
    }

    public Refusal refusal(Requests.Mutate request) {
        Told told = mutate(request);
        Refusal refusal = refusal(told.ended);
        assertThat(told.assigned).isNotDone();
        return refusal;
    }

    public static Requests.Read reading(String key) {
        return new Requests.Read(1, Key.of(key), soon());
    }

    public Row row(String key) {
        return done(storage().call(reading(key)));
    }

    public List<String> values(String key) {
        return row(key).leaves().stream().map(StorageRig::text).toList();
    }

    private static String text(Leaf leaf) {
        return new String(leaf.payload().array(), StandardCharsets.UTF_8);
    }

    public void apply(Delta delta) {
        done(storage().call(new Requests.Apply(1, delta, "write " + delta.events(), soon())));
    }

    /** Pulls everything that is missing from another. */
    void pull(StorageRig from) {
        Requests.Pull pull = new Requests.Pull(1, node, done(storage().call(new Requests.Clocks(Set.of()))));
        done(from.storage().pull(pull, message -> storage().call(new Requests.Absorb(message))));
    }

    /** A key of the partition. */
    public static String keyIn(int partition) {
        Partitioning partitioning = new Partitioning(PARTITIONS);
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "key " + number)
                .filter(key -> partitioning.partitionOf(Key.of(key)).number() == partition)
                .findFirst()
                .orElseThrow();
    }

    public static long soon() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    }

    /** Does something on so many threads at once, each with its number, and waits for them. */
    public static void onThreads(int count, IntConsumer work) throws InterruptedException {
        List<Thread> threads = IntStream.range(0, count)
                .mapToObj(number -> Thread.ofPlatform().start(() -> work.accept(number)))
                .toList();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    static <T> T await(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().get(30, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError("no answer", e);
        }
    }

    public static <T> T done(CompletionStage<Outcome<T>> answer) {
        Outcome<T> outcome = await(answer);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).value();
    }

    /** Asserts that a mutation is refused for this reason, with these words in the sentence. */
    public void assertRefuses(Requests.Mutate request, Refusal.Reason reason, String... words) {
        assertRefusal(refusal(request), reason, words);
    }

    /** Asserts that a request was refused for this reason, with these words in the sentence. */
    public static void assertRefused(
            CompletionStage<? extends Outcome<?>> answer, Refusal.Reason reason, String... words) {
        assertRefusal(refusal(answer), reason, words);
    }

    private static void assertRefusal(Refusal refusal, Refusal.Reason reason, String... words) {
        assertThat(refusal.reason()).isEqualTo(reason);
        for (String word : words) {
            assertThat(refusal.detail()).contains(word);
        }
    }

    public static Refusal refusal(CompletionStage<? extends Outcome<?>> answer) {
        Outcome<?> outcome = await(answer);
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        return ((Outcome.Refused<?>) outcome).refusal();
    }
}
