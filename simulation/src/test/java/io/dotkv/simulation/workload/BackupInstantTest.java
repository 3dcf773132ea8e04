package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.kernel.types.Content;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BackupOperation.PinnedInstant;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Instants under transfers between accounts, and beside a client that raises some marks in turn. The sum of the
 * accounts shows a torn transaction, and the marks show a command without those that were acknowledged before it.
 */
@Tag("simulation")
class BackupInstantTest {
    private static final List<String> ACCOUNTS = names("account", 8);
    private static final List<String> MARKS = names("mark", 6);

    /** A rule of the pause that the homes break. */
    enum Planted {
        NONE,
        /** A home goes on as soon as it has its pin. */
        GOES_ON_ALONE,
        /** A program that has begun at another home has to wait. */
        NOTHING_PASSES
    }

    enum Fault {
        KILL,
        RESTART,
        PAUSE,
        CUT,
        JOIN
    }

    private final SplittableRandom random = new SplittableRandom(7);
    private final List<String> errors = new ArrayList<>();
    private Planted planted = Planted.NONE;
    private long longestNanos;
    private int marked;
    private boolean isBusy = true;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    private static List<String> names(String stem, int count) {
        return IntStream.range(0, count).mapToObj(number -> stem + number).toList();
    }

    private void start(SimulatedCluster.Setup setup, int clients) {
        c = SimulatedCluster.of(setup.with(new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage real) {
                return withPlantedFault(real);
            }
        }));
        sessions = new RedisSessions(c.clientAt(c.nodes().getFirst().name()), 5 * SECOND, true);
        c.commanded(Stream.concat(ACCOUNTS.stream(), MARKS.stream()).toArray(String[]::new));
        // The first node stays free for the faults.
        List<ScriptedNode> nodes =
                c.nodes().stream().filter(node -> node.machine().isUp()).toList();
        IntFunction<ScriptedNode> nodeOf =
                client -> nodes.get(nodes.size() - 1 - client % Math.max(1, nodes.size() - 1));
        for (int client = 0; client < clients; client++) {
            repeat(nodeOf.apply(client), () -> "MULTI;DECRBY %s 7;INCRBY %s 7;EXEC".formatted(account(), account()));
        }
        repeat(nodeOf.apply(0), () -> "INCR " + MARKS.get(marked++ % MARKS.size()));
        c.pass(SECOND);
    }

    private Storage withPlantedFault(Storage real) {
        Map<Long, HomeCall.PinAnswer> pins = new HashMap<>();
        return new TamperedStorage(real).on(HomeCall.Pin.class, call -> {
            if (planted == Planted.NONE || call.step() != HomeCall.Pin.Step.PAUSE) {
                return real.call(call);
            } else if (planted == Planted.NOTHING_PASSES) {
                return real.call(as(HomeCall.Pin.Step.PAUSE, call));
            } else if (pins.containsKey(call.id())) {
                return CompletableFuture.completedFuture(Outcome.done(pins.get(call.id())));
            }
            return real.call(call).thenApply(outcome -> {
                if (outcome instanceof Outcome.Done<HomeCall.PinAnswer>(var answer) && answer.serial() != 0) {
                    pins.put(call.id(), answer);
                    var _ = real.call(as(HomeCall.Pin.Step.KEEP, call));
                }
                return outcome;
            });
        });
    }

    private static HomeCall.Pin as(HomeCall.Pin.Step step, HomeCall.Pin call) {
        return new HomeCall.Pin(call.placement(), call.id(), step, call.epochs(), List.of(), call.deadlineNanos());
    }

    private String account() {
        return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    }

    private void repeat(ScriptedNode node, Supplier<String> lines) {
        long sentNanos = c.nowNanos();
        var _ = ResumedCommandsTest.send(sessions, node, lines.get()).thenAccept(reply -> {
            longestNanos = Math.max(longestNanos, c.nowNanos() - sentNanos);
            if (!reply.matches("[-0-9 ]+")) {
                errors.add(reply);
            }
            if (isBusy) {
                repeat(node, lines);
            }
        });
    }

    private ScriptedNode tool() {
        return c.nodes().stream().filter(node -> node.machine().isUp()).toList().getLast();
    }

    private CompletionStage<Result<PinnedInstant>> begin(ScriptedNode node) {
        return node.replication().backups().beginInstant(node.agreed().clusterId(), node.deadlineNanos());
    }

    /** The numbers under the keys; null if a home has lost its pin. */
    private @Nullable Map<String, Long> read(ScriptedNode node, PinnedInstant instant) {
        Map<String, Long> numbers = new TreeMap<>();
        for (int partition = 0; partition < SimulatedCluster.PARTITIONS; partition++) {
            BackupOperation.Pinned pinned = new BackupOperation.Pinned(
                    instant.id(), instant.partitions().get(partition).node());
            Result<?> result = c.await(node.replication()
                    .backups()
                    .snapshot(node.agreed().clusterId(), partition, pinned, rows -> {
                        rows.stream()
                                .filter(row -> !row.key().isInternal())
                                .forEach(row -> numbers.put(
                                        new String(row.key().bytes().array(), StandardCharsets.UTF_8),
                                        numberIn(row.row())));
                        return CompletableFuture.completedFuture(true);
                    }));
            if (!(result instanceof Result.Done)) {
                return null;
            }
        }
        return numbers;
    }

    private static long numberIn(Row row) {
        try {
            Content content = Content.of(row.leaves());
            return content.counter()
                    .orElseGet(() -> Long.parseLong(
                            new String(content.values().getFirst().array(), StandardCharsets.UTF_8)));
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private BackupOperation.InstantState keep(ScriptedNode node, PinnedInstant instant, boolean releases) {
        List<NodeId> homes = instant.partitions().stream()
                .map(BackupOperation.Snapshot::node)
                .distinct()
                .toList();
        return c.done(node.replication()
                .backups()
                .keepInstant(new BackupOperation.KeepInstant(instant.id(), homes, releases, node.deadlineNanos())));
    }

    /** What is wrong with the numbers; empty if nothing. */
    private static String flawOf(Map<String, Long> numbers, int markedBefore) {
        long sum = ACCOUNTS.stream()
                .mapToLong(key -> numbers.getOrDefault(key, 0L))
                .sum();
        List<Long> marks =
                MARKS.stream().map(key -> numbers.getOrDefault(key, 0L)).toList();
        boolean areInTurn =
                Comparators.isInOrder(marks, Comparator.reverseOrder()) && marks.getFirst() - marks.getLast() <= 1;
        boolean hasAcknowledged = marks.stream().mapToLong(Long::longValue).sum() >= markedBefore - 1;
        return sum == 0 && areInTurn && hasAcknowledged ? "" : "the sum " + sum + " and the marks " + marks;
    }

    private List<String> flawsOfBackups(int count) {
        List<String> flaws = new ArrayList<>();
        for (int backup = 0; backup < count; backup++) {
            c.pass(random.nextLong(30 * MILLI));
            int markedBefore = marked;
            PinnedInstant instant = c.done(begin(tool()));
            c.pass(20 * MILLI);
            flaws.add(flawOf(Objects.requireNonNull(read(tool(), instant)), markedBefore));
            keep(tool(), instant, true);
        }
        flaws.removeIf(String::isEmpty);
        return flaws;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void eachBackupIsOneInstantAndCostsTheClientsOnlyAShortWait(int nodes) {
        start(SimulatedCluster.Setup.of(nodes), 4);
        longestNanos = 0;

        assertThat(flawsOfBackups(Soak.size(12, 200))).isEmpty();
        assertThat(errors).isEmpty();
        assertThat(longestNanos).isLessThan(300 * MILLI);
    }

    @Test
    void inARegionItIsOneInstantOfThatRegion() {
        start(SimulatedCluster.Setup.ofRegions("eu=3,us=3"), 0);
        c.nodes().getFirst().put("far", "5");

        PinnedInstant instant = c.done(begin(tool()));

        Map<String, Long> numbers = Objects.requireNonNull(read(tool(), instant));
        assertThat(numbers).containsEntry("far", 5L);
        assertThat(flawOf(numbers, 2)).isEmpty();
        assertThat(instant.partitions())
                .allMatch(each -> c.node(each.node().name()).region().equals(tool().region()));
    }

    @Test
    void thatCheckNoticesHomesThatDoNotPauseTogether() {
        planted = Planted.GOES_ON_ALONE;
        start(SimulatedCluster.Setup.of(5), 4);

        assertThat(flawsOfBackups(15)).isNotEmpty();
    }

    @Test
    void thatCheckNoticesProgramsThatWaitBetweenTwoHomes() {
        planted = Planted.NOTHING_PASSES;
        start(SimulatedCluster.Setup.of(5), 4);
        longestNanos = 0;

        for (int backup = 0; backup < 15 && longestNanos <= SECOND; backup++) {
            c.pass(random.nextLong(30 * MILLI));
            if (c.await(begin(tool())) instanceof Result.Done<PinnedInstant>(PinnedInstant instant)) {
                keep(tool(), instant, true);
            }
        }

        assertThat(longestNanos).isGreaterThan(SECOND);
    }

    static Stream<Arguments> faults() {
        return IntStream.range(0, Soak.size(5, 200))
                .mapToObj(turn -> Arguments.of(Fault.values()[turn % Fault.values().length], turn));
    }

    /** With three nodes, the transactions have one home, and so no fault tears them in the cluster itself. */
    @ParameterizedTest
    @MethodSource("faults")
    void aFaultLeavesAWholeInstantOrNone(Fault fault, int turn) {
        start(SimulatedCluster.Setup.of(3).withLateNodes(1), 2);
        ScriptedNode tool = c.node("n3");
        int markedBefore = marked;
        CompletionStage<Result<PinnedInstant>> begun = begin(tool);
        c.pass(turn * 7 % 40 * MILLI / 2);

        switch (fault) {
            case KILL -> c.node("n1").kill();
            case RESTART -> c.node("n1").restart(SimulatedDisk::losePower);
            case PAUSE -> c.node("n1").pause(3 * SECOND);
            case CUT -> c.cut("n1", "n2");
            case JOIN -> c.node("n4").start();
        }
        PinnedInstant instant = c.done(begun);
        c.pass(fault == Fault.JOIN ? 3 * SECOND : 200 * MILLI);
        isBusy = false;
        c.pass(3 * SECOND);

        Map<String, Long> numbers = read(tool, instant);
        if (numbers == null) {
            assertThat(fault).isIn(Fault.KILL, Fault.RESTART);
            assertThat(keep(tool, instant, false)).isNotEqualTo(BackupOperation.InstantState.KEPT);
            numbers = Objects.requireNonNull(read(tool, c.done(begin(tool))));
        }
        assertThat(flawOf(numbers, markedBefore)).isEmpty();
        assertThat(errors).isEmpty();
    }

    @Test
    void aPauseEndsByItselfAndPutsDoNotWaitForIt() {
        start(SimulatedCluster.Setup.of(3), 1);
        ScriptedNode home = c.node("n1");
        var _ = home.machine()
                .storage()
                .call(new HomeCall.Pin(
                        c.layout().version(),
                        1,
                        HomeCall.Pin.Step.PAUSE,
                        new TreeMap<>(),
                        List.of(),
                        home.deadlineNanos()));
        c.pass(20 * MILLI);
        int markedBefore = marked;

        c.node("n2").put("plain", "1");
        assertThat(c.node("n2").get("plain")).containsExactly("1");

        assertThat(marked).isEqualTo(markedBefore);
        c.pass(400 * MILLI);
        assertThat(marked).isGreaterThan(markedBefore);
        assertThat(errors).isEmpty();
    }

    @Test
    void anInstantLastsAsLongAsItIsKept() {
        start(SimulatedCluster.Setup.of(3), 0);
        isBusy = false;
        PinnedInstant instant = c.done(begin(tool()));
        c.pass(50 * SECOND);
        assertThat(keep(tool(), instant, false)).isEqualTo(BackupOperation.InstantState.KEPT);
        c.pass(50 * SECOND);
        assertThat(read(tool(), instant)).isNotEmpty();

        c.pass(15 * SECOND);

        assertThat(keep(tool(), instant, false)).isEqualTo(BackupOperation.InstantState.LOST);
        assertThat(read(tool(), instant)).isNull();
    }

    @Test
    void anInstantHasAPutThatItsHomeHasMissed() {
        start(SimulatedCluster.Setup.of(3), 0);
        isBusy = false;
        c.cut("n1", "n2", "n3");
        c.node("n2").put("missed", "3");
        c.disconnect("n1", "n2");
        c.heal();

        assertThat(read(tool(), c.done(begin(tool())))).containsEntry("missed", 3L);
    }
}
