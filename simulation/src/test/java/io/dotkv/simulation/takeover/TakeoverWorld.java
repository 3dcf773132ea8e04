package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;
import static io.dotkv.simulation.takeover.Odds.SECOND;

import com.google.common.base.Throwables;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One short life of a cluster on virtual time. Most runs have many faults at once, and some have a single one, which
 * the clients of the other nodes must not notice. Afterwards all commands must succeed, and no batch may be left.
 */
final class TakeoverWorld {
    private static final boolean IS_TRACED = Boolean.getBoolean("dotkv.trace");
    private static final int STEPS = 8;
    private static final long DAYS_NANOS = TimeUnit.DAYS.toNanos(3);
    private static final long HEALING_NANOS = 30 * SECOND;
    private static final List<ModelFaults.Kind> OF_ONE_NODE =
            List.of(ModelFaults.Kind.KILL, ModelFaults.Kind.KILL, ModelFaults.Kind.PAUSE, ModelFaults.Kind.ISOLATION);

    final Odds odds;
    final SimulatedTime time;
    final boolean hasOneFault;
    final FaultChain.Kind chain;
    final List<PartitionId> partitions;
    final List<ModelNode> nodes;
    final Ledger ledger = new Ledger();
    final ModelRegister register;
    final ModelFaults faults;
    final List<ModelCommand> commands = new ArrayList<>();

    private final BrokenRule broken;

    TakeoverWorld(RandomSource random, BrokenRule broken) {
        this.broken = broken;
        this.odds = new Odds(random);
        this.time = new SimulatedTime(random.nextLong());
        this.hasOneFault = odds.oneIn(6);
        this.chain =
                hasOneFault || !odds.oneIn(3) ? FaultChain.Kind.NONE : odds.oneOf(List.of(FaultChain.Kind.values()));
        this.partitions = IntStream.range(0, odds.oneOf(List.of(1, 2, 2, 2, 2, 4)))
                .mapToObj(PartitionId::new)
                .toList();
        int replicas = odds.oneOf(List.of(2, 3, 3, 3, 3, 5));
        this.nodes = IntStream.rangeClosed(1, replicas + random.nextInt(3))
                .mapToObj(number -> new ModelNode(number, this))
                .toList();
        this.register = new ModelRegister(this, replicas);
        this.faults = new ModelFaults(this);
    }

    boolean has(BrokenRule rule) {
        return broken == rule;
    }

    long nowNanos() {
        return time.monotonicNanos();
    }

    void trace(Supplier<String> line) {
        if (IS_TRACED) {
            System.out.println(nowNanos() / MILLI + " " + line.get());
        }
    }

    /** As {@code thenAccept}, but an exception ends the run. */
    <T> void then(CompletionStage<T> stage, Consumer<T> taker) {
        var _ = stage.thenAccept(taker).exceptionally(thrown -> {
            time.execute(() -> {
                Throwables.throwIfUnchecked(Throwables.getRootCause(thrown));
                throw new IllegalStateException(thrown);
            });
            return null;
        });
    }

    /** Throws an {@link AssertionError} when a promise is broken. */
    void run() {
        nodes.forEach(ModelNode::start);
        time.runFor(600 * MILLI);
        if (hasOneFault) {
            surviveOneFault();
        } else if (chain != FaultChain.Kind.NONE) {
            surviveChain();
        } else {
            surviveManyFaults();
        }
        time.runFor(2_600 * MILLI);
        trace(() -> "the faults have ended");
        demand(
                () -> nodes.stream().allMatch(node -> node.process != null && !node.isPaused()) && register.isSettled(),
                "a replica does not catch up");
        ModelProcess last = Objects.requireNonNull(odds.oneOf(nodes).process);
        for (PartitionId partition : partitions) {
            succeed(last, List.of(new Ledger.Cell(partition, 0)), true);
        }
        demand(
                () -> nodes.stream()
                        .allMatch(node -> Objects.requireNonNull(node.process)
                                .storage
                                .batches
                                .which(_ -> true)
                                .isEmpty()),
                "a batch is held for ever");
        partitions.forEach(partition -> checkRows(last, partition));
    }

    private void surviveOneFault() {
        burst(5 * SECOND);
        time.runFor(300 * MILLI);
        burst(5 * SECOND);
        burst(5 * SECOND);
        time.runFor(odds.nanosUpTo(12));
        ModelNode victim = likelyHome();
        boolean staysAway = register.state().layout().replicas() > 2 && odds.oneIn(2);
        faults.strike(odds.oneOf(OF_ONE_NODE), victim, staysAway ? 6 * SECOND : odds.anyNanos());
        time.runFor(odds.anyNanos());
        burst(5 * SECOND);
        time.runFor(10 * MILLI);
        for (ModelCommand command : List.copyOf(commands)) {
            demand(
                    () -> command.isAnswered || command.process.node.equals(victim),
                    "command " + command.number + " at a survivor of one fault fails");
        }
    }

    private void surviveChain() {
        List<Ledger.Cell> cells = List.of(new Ledger.Cell(partitions.getFirst(), 0));
        succeed(Objects.requireNonNull(odds.oneOf(nodes).process), cells, true);
        time.runFor(odds.nanosUpTo(1_000));
        succeed(Objects.requireNonNull(homeOf(ledger.run(1)).process), cells, false);
        odds.isCalm = !odds.oneIn(3);
        new FaultChain(this, ledger.run(1)).play(chain);
        odds.isCalm = true;
    }

    ModelNode homeOf(Ledger.Run run) {
        return nodes.get(run.dot().actor().node() - 1);
    }

    private void surviveManyFaults() {
        faults.chooseStragglers();
        int absence = odds.random.nextInt(8 * STEPS);
        for (int step = 0; step < STEPS; step++) {
            burst(odds.nanosUpTo(odds.oneIn(3) ? 4_000 : 1_000));
            int before = ledger.last();
            var _ = time.runUntil(() -> ledger.last() > before, SECOND);
            time.runFor(odds.nanosUpTo(odds.oneIn(3) ? 200 : 8));
            odds.isCalm = false;
            if (step == absence) {
                passDaysWithout(likelyHome());
            } else if (odds.oneIn(2)) {
                faults.strike(likelyHome());
            }
            time.runFor(odds.nanosUpTo(odds.oneIn(2) ? 30 : 600));
        }
        odds.isCalm = true;
    }

    /** The other nodes take over, and are then suspended, so that the days cost no events. */
    private void passDaysWithout(ModelNode absent) {
        odds.isCalm = true;
        faults.strike(odds.oneOf(OF_ONE_NODE), absent, DAYS_NANOS + 4 * SECOND);
        burst(3 * SECOND);
        time.runFor(3 * SECOND);
        nodes.stream()
                .flatMap(node -> Stream.ofNullable(node.process))
                .forEach(each -> each.scheduler.pause(DAYS_NANOS));
        register.scheduler.pause(DAYS_NANOS);
        time.runFor(DAYS_NANOS);
    }

    private ModelNode likelyHome() {
        return ledger.last() == 0 || odds.oneIn(3) ? odds.oneOf(nodes) : homeOf(ledger.run(ledger.last()));
    }

    private void burst(long timeoutNanos) {
        ModelProcess process = (odds.oneIn(4) ? likelyHome() : odds.oneOf(nodes)).process;
        for (int left = odds.random.nextInt(4); process != null && left >= 0; left--) {
            List<Ledger.Cell> cells = Stream.generate(() -> odds.oneOf(partitions))
                    .limit(1 + odds.random.nextInt(3))
                    .distinct()
                    .map(partition -> new Ledger.Cell(partition, odds.random.nextInt(2)))
                    .toList();
            process.scheduler.schedule(() -> begin(process, cells, !odds.oneIn(3), timeoutNanos), odds.nanosUpTo(8));
        }
    }

    /** A node that has not heard of its successor is the likeliest to miss a write. */
    void readAtFormerHome(Ledger.Run acknowledged) {
        int former = ledger.run(Math.max(1, acknowledged.number() - 1 - odds.random.nextInt(3)))
                .dot()
                .actor()
                .node();
        ModelProcess process = nodes.get(former - 1).process;
        if (process != null && former != acknowledged.dot().actor().node()) {
            process.scheduler.execute(
                    () -> begin(process, acknowledged.saw().cells(), false, hasOneFault ? 5 * SECOND : SECOND));
        }
    }

    Partitioning partitioning() {
        return new Partitioning(partitions.size());
    }

    ModelCommand begin(ModelProcess process, List<Ledger.Cell> cells, boolean writes, long timeoutNanos) {
        ModelCommand command = new ModelCommand(process, commands.size(), cells, writes, timeoutNanos);
        commands.add(command);
        process.scheduler.execute(command::attempt);
        return command;
    }

    private void succeed(ModelProcess process, List<Ledger.Cell> cells, boolean writes) {
        ModelCommand command = begin(process, cells, writes, HEALING_NANOS);
        demand(() -> command.isAnswered, "command " + command.number + " fails after the faults");
    }

    /** Pulls would show clients all that any replica has. */
    private void checkRows(ModelProcess reader, PartitionId partition) {
        List<Ledger.Cell> cells = List.of(new Ledger.Cell(partition, 0), new Ledger.Cell(partition, 1));
        succeed(reader, cells, false);
        for (ModelNode node : nodes) {
            ModelReplica replica =
                    Objects.requireNonNull(node.process).storage.replicas.get(partition);
            if (replica != null) {
                cells.forEach(cell -> ledger.got(cell, replica.clock, new BitSet()));
            }
        }
    }

    private void demand(BooleanSupplier condition, String otherwise) {
        long untilNanos = nowNanos() + HEALING_NANOS;
        while (!condition.getAsBoolean()) {
            if (nowNanos() > untilNanos) {
                throw new AssertionError(otherwise);
            }
            time.runFor(50 * MILLI);
        }
    }
}
