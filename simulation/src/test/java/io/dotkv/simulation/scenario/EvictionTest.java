package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Victims;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What caches lose, and above all what they never lose. */
@Tag("simulation")
class EvictionTest {
    private static final int CACHE = 2;
    private static final String VALUE = "v".repeat(950);

    private Room roomOfN3 = Room.UNLIMITED;
    private boolean areViewsHeld;
    private String deaf = "";
    private Consumer<Victims.Victim> beforeEviction = _ -> {};
    private boolean choosesVictims = true;
    private final List<Runnable> stalledBatches = new ArrayList<>();
    private boolean stallsBatches;
    private long commands;

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    return new ForwardingEngine(simulated) {
                        @Override
                        public Room room() {
                            return node.name().equals("n3") ? roomOfN3 : Room.UNLIMITED;
                        }
                    };
                }

                @Override
                public Storage storage(NodeId node, Storage real) {
                    return BatchFaults.losing(stalling(real), () -> node.name().equals(deaf))
                            .on(Requests.Apply.class, call -> node.name().equals(deaf) ? lost() : real.call(call))
                            .on(Requests.ApplyAll.class, call -> node.name().equals(deaf) ? lost() : real.call(call))
                            .on(Requests.Absorb.class, call -> node.name().equals(deaf) ? lost() : real.call(call))
                            .on(
                                    Requests.ChooseVictims.class,
                                    call -> !choosesVictims
                                            ? lost()
                                            : real.call(call).whenComplete((outcome, _) -> {
                                                if (outcome instanceof Outcome.Done<Victims>(Victims chosen)) {
                                                    chosen.keys().forEach(beforeEviction);
                                                }
                                            }));
                }

                @Override
                public Cluster cluster(NodeId node, Cluster real) {
                    return new TamperedCluster(real) {
                        @Override
                        public Subscription watch(Consumer<ClusterView> listener) {
                            return real.watch(view -> {
                                if (!areViewsHeld) {
                                    listener.accept(view);
                                }
                            });
                        }
                    };
                }
            }));
    private final ScriptedNode n1 = c.node("n1");

    @ParameterizedTest
    @ValueSource(ints = {0, CACHE})
    void aCacheLosesNoStrictKeyNoInternalRowAndNoKeyOfAnotherDatabase(int cache) {
        Bytes name = Bytes.utf8("k0");
        for (KeySpace space : KeySpace.values()) {
            c.done(n1.replication()
                    .strict()
                    .write(space.row(name), Transaction.of(new Transaction.Put(name, name, 0)), n1.deadlineNanos()));
        }
        put(n1, new Key(Key.RESERVED.concat(Bytes.utf8("canary"))), "internal");
        List<Integer> others = List.of(CACHE - cache, 1, CACHE + 1);
        others.forEach(this::fillWithAllSizes);
        List<Key> before = rows();
        fillWithAllSizes(cache);

        limit(1, EvictionPolicy.ALLKEYS_LRU, 1);
        limit(CACHE + 1, EvictionPolicy.NOEVICTION, 1);
        limit(cache, EvictionPolicy.ALLKEYS_RANDOM, 1);
        c.pass(30 * SECOND);

        assertThat(evicted()).isEqualTo(9);
        assertThat(rows()).containsAll(before);
        assertThat(count(cache, "k", 8)).isZero();
        assertThat(run(cache, "exists large")).isEqualTo(Reply.of(0));
        others.forEach(other -> assertThat(run(other, "scard large")).isEqualTo(Reply.of(100)));
        assertThat(c.done(n1.replication().strict().read(KeySpace.KEYS.row(name), n1.deadlineNanos()))
                        .group()
                        .entry(name))
                .isPresent();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NOEVICTION")
    void aPolicyKeepsWhatItPrefersAndTheCacheStaysNearItsLimit(EvictionPolicy policy) {
        limit(CACHE, policy, 80_000);
        fill(CACHE, "lasting", 6, "");
        fill(CACHE, "hot", 6, " ex 9000");
        for (int turn = 0; turn < 15; turn++) {
            for (int at = 0; at < 6; at++) {
                run(CACHE, "ttl lasting" + at);
                if (at % 2 == 0) {
                    run(CACHE, "get hot" + at);
                } else {
                    c.done(n1.replication()
                            .read(new Operation.Read(key(CACHE, "hot" + at), Consistency.ONE, n1.deadlineNanos())));
                }
            }
            fill(CACHE, turn + "cold", 10, " ex 1000");
            c.pass(300 * MILLI);
        }
        c.pass(SECOND);

        assertThat(rows()).hasSizeBetween(65, 80).hasSize(162 - evicted());
        if (!policy.name().endsWith("RANDOM")) {
            assertThat(count(CACHE, "hot", 6)).isEqualTo(6);
        }
        if (policy != EvictionPolicy.ALLKEYS_RANDOM) {
            assertThat(count(CACHE, "lasting", 6)).isEqualTo(policy.name().startsWith("VOLATILE") ? 6 : 0);
        }
    }

    @Test
    void overwritesBelowTheLimitEvictNothing() {
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 20_000);
        IntStream.range(0, 30).forEach(_ -> fill(CACHE, "k", 4, ""));
        c.pass(SECOND);

        assertThat(evicted()).isZero();
    }

    @Test
    void theElementRowsOfACollectionCountForItsSize() {
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 4_000);
        addMany(CACHE);
        c.pass(SECOND);

        assertThat(evicted()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOEVICTION", "VOLATILE_LRU"})
    void withoutVictimsAdditionsAreRefusedUntilKeysAreDeleted(EvictionPolicy policy) {
        fill(CACHE, "k", 1, "");
        limit(CACHE, policy, 900);

        assertThat(run(CACHE, "append k0 x").toString()).contains("OOM command not allowed");
        assertThat(run(CACHE, "del k0")).isEqualTo(Reply.of(1));
        c.pass(SECOND);
        assertThat(run(CACHE, "set k0 x")).isEqualTo(Reply.OK);
    }

    @Test
    void aKeyThatLosesItsExpiryAfterItWasChosenStays() {
        fill(CACHE, "k", 8, " ex 1000");
        Set<Key> chosen = new TreeSet<>();
        beforeEviction = victim -> {
            chosen.add(victim.key());
            var _ = begin(n1, Command.of(Verbs.PERSIST, victim.key()));
        };
        limit(CACHE, EvictionPolicy.VOLATILE_TTL, 1);

        assertThat(rows()).hasSize(8).containsExactlyInAnyOrderElementsOf(chosen);
    }

    @Test
    void aReplicaEvictsNoKeyThatItHasNotChosen() {
        fill(CACHE, "k", 1, "");
        c.pass(SECOND);
        RowPage.KeyedRow row = n1.rows(DatabaseKeys.PREFIX).getFirst();
        c.done(begin(
                n1,
                Command.of(
                        ObjectVerbs.EVICT,
                        row.key(),
                        Victims.versionOf(row.row().leaves()))));

        assertThat(count(CACHE, "k", 1)).isOne();
    }

    @Test
    void nodesThatHaveNotHeardOfTheEndOfAPolicyEvictNothing() {
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 1);
        fill(CACHE, "early", 8, "");
        // A measurement can miss a write that is under way. The next one follows after ten seconds.
        c.pass(11 * SECOND);
        areViewsHeld = true;
        limit(CACHE, EvictionPolicy.NOEVICTION, 0);
        Set<Key> chosen = new TreeSet<>();
        beforeEviction = victim -> chosen.add(victim.key());
        fill(CACHE, "k", 8, "");
        c.pass(3 * SECOND);

        assertThat(rows()).hasSize(8).containsExactlyInAnyOrderElementsOf(chosen);
    }

    @Test
    void anOlderValueThatTheChoosingReplicaHasMissedDoesNotOutliveTheEviction() {
        Key key = key(CACHE, "k");
        // A node that does not know the home yet would have it catch up first.
        c.nodes().forEach(_ -> run(CACHE, "get k"));
        deaf = n1.name();
        put(c.node("n2"), key, "old");
        assertThat(run(CACHE, "set k new")).isEqualTo(Reply.OK);
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 1);
        assertThat(evicted()).isZero();

        deaf = "";
        c.pass(5 * SECOND);
        assertThat(evicted()).isOne();
        assertThat(rows()).isEmpty();
    }

    @Test
    void aReplicaThatWasDownBringsNoEvictedKeyBack() {
        fill(CACHE, "k", 20, "");
        c.node("n3").kill();
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 1);
        c.passUntil(() -> n1.rows(DatabaseKeys.PREFIX).isEmpty());
        limit(CACHE, EvictionPolicy.NOEVICTION, 0);
        c.node("n3").start();
        c.pass(15 * SECOND);

        assertThat(rows()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void anUndecidedEvictionTakesEffectBeforeTheTakeoverOrNever(boolean arrives, boolean isKilled) {
        fill(CACHE, "k", 1, "");
        choosesVictims = false;
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 1);
        stallsBatches = true;
        choosesVictims = true;
        c.passUntil(() -> stalledBatches.size() == 2);
        choosesVictims = false;
        if (arrives) {
            stalledBatches.forEach(Runnable::run);
        }
        c.pass(20 * MILLI);
        assertThat(evicted()).isZero();
        if (isKilled) {
            n1.kill();
        } else {
            c.cut("n1", "n2", "n3");
        }
        stallsBatches = false;

        int left = arrives ? 0 : 1;
        var exists = c.done(begin(c.node("n2"), Command.of(Verbs.named("exists"), key(CACHE, "k0"))));
        assertThat(exists.getFirst().orElseThrow().reply()).isEqualTo(Reply.of(left));

        if (isKilled) {
            n1.start();
        }
        c.heal();
        c.pass(15 * SECOND);
        assertThat(count(CACHE, "k", 1)).isEqualTo(left);
        assertThat(rows()).hasSize(left);
    }

    @Test
    void theHomeEvictsOnceForANodeThatIsTightAndWritersWaitForOneThatIsFull() {
        fill(CACHE, "k", 100, "");
        fill(0, "k", 8, "");
        limit(CACHE, EvictionPolicy.ALLKEYS_LRU, 0);
        roomOfN3 = new Room(850, 1_000, 300);
        c.pass(15 * SECOND);
        assertThat(evicted()).isBetween(10, 14);
        assertThat(n1.replication().evictions().evictedKeys()).isEqualTo(evicted());

        roomOfN3 = new Room(1_000, 1_000, 300);
        beforeEviction = _ -> roomOfN3 = Room.UNLIMITED;
        fill(CACHE, "more", 20, "");
        assertThat(count(0, "k", 8)).isEqualTo(8);
    }

    /** A stalled batch reaches its replica when the test says so, and its home gets no answer. */
    private Storage stalling(Storage real) {
        return new TamperedStorage(real).on(BatchCall.Replicate.class, call -> {
            if (!stallsBatches || call.batch() == null) {
                return real.call(call);
            }
            stalledBatches.add(() -> {
                var _ = real.call(call);
            });
            return new CompletableFuture<>();
        });
    }

    private static <T> CompletionStage<Outcome<T>> lost() {
        return CompletableFuture.completedFuture(Outcome.unknown("lost"));
    }

    private void limit(int database, EvictionPolicy policy, long bytes) {
        assertThat(c.await(n1.machine().changeSettings(all -> all.withCache(database, new CacheLimit(policy, bytes)))))
                .isTrue();
        c.pass(Evictions.LEASE_NANOS);
    }

    private int evicted() {
        return (int) c.nodes().stream()
                .mapToLong(node -> node.replication().evictions().evictedKeys())
                .sum();
    }

    /** The keys of the rows with values, which must be the same at all nodes. */
    private List<Key> rows() {
        c.pass(100 * MILLI);
        List<List<Key>> views = c.nodes().stream()
                .map(node -> Stream.of(Bytes.EMPTY, Key.RESERVED)
                        .flatMap(prefix -> node.rows(prefix).stream())
                        .filter(each -> !each.row().leaves().isEmpty())
                        .map(RowPage.KeyedRow::key)
                        .toList())
                .distinct()
                .toList();
        assertThat(views).hasSize(1);
        return views.getFirst();
    }

    private long count(int database, String prefix, int keys) {
        return IntStream.range(0, keys)
                .filter(at -> run(database, "exists " + prefix + at).equals(Reply.of(1)))
                .count();
    }

    private void fillWithAllSizes(int database) {
        fill(database, "k", 8, "");
        addMany(database);
    }

    private void addMany(int database) {
        run(
                database,
                IntStream.range(0, 100).mapToObj(at -> "m" + at).collect(Collectors.joining(" ", "sadd large ", "")));
    }

    private void fill(int database, String prefix, int keys, String options) {
        for (int at = 0; at < keys; at++) {
            assertThat(run(database, "set " + prefix + at + " " + VALUE + options))
                    .isEqualTo(Reply.OK);
        }
    }

    private void put(ScriptedNode node, Key key, String value) {
        c.done(node.replication()
                .write(new Operation.Write(
                        key,
                        new Mutation.Replace<>(Optional.of(Bytes.utf8(value)), Optional.empty()),
                        Consistency.QUORUM,
                        "",
                        node.deadlineNanos())));
    }

    private static Key key(int database, String name) {
        return DatabaseKeys.stored(database, Key.of(name));
    }

    /** Runs a command through the nodes in turn. */
    private Reply run(int database, String line) {
        String[] words = line.split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                key(database, words[1]),
                Stream.of(words).skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
        return c.done(begin(c.nodes().get((int) (commands % 3)), command))
                .getFirst()
                .orElseThrow()
                .reply();
    }

    private CompletionStage<Result<List<Result<Executed>>>> begin(ScriptedNode node, Command command) {
        return node.replication()
                .run(new RunCommands(
                        List.of(command),
                        Consistency.QUORUM,
                        new CommandId(1, ++commands),
                        0,
                        false,
                        node.deadlineNanos()));
    }
}
