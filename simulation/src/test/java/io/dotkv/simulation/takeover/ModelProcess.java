package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.commit.BatchSender;
import io.dotkv.replication.commit.ShrinkRecoveries;
import io.dotkv.replication.coordinate.RequestAdmission;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One life of a node. Its clock has any origin, and runs up to 4 % fast or slow. */
final class ModelProcess implements Clock, Scheduler {
    final ModelNode node;
    final TakeoverWorld world;
    final SimulatedTime.SimulatedProcess scheduler;
    final ModelStorage storage;
    final Homes homes;
    final ShrinkRecoveries shrinks;
    final RequestPorts port;

    /** Each tells a caller that its connection has broken. */
    final Set<Runnable> unanswered = new LinkedHashSet<>();

    long sleptNanos;

    private final List<ModelLink> links;
    private final TopologyTracker topologies;
    private final BatchSender sender;
    private final long originNanos;
    private final int percent;
    private @Nullable Topology topology;

    ModelProcess(ModelNode node) {
        this.node = node;
        this.world = node.world;
        this.scheduler = world.time.process();
        this.originNanos = world.odds.random.nextLong() >> 8;
        this.percent = 96 + world.odds.random.nextInt(9);
        this.links =
                world.nodes.stream().map(other -> new ModelLink(this, other)).toList();
        this.storage = new ModelStorage(this);
        ReplicationSettings settings = ReplicationSettings.DEFAULTS;
        this.topologies = new TopologyTracker(
                Optional.of(linkTo(node.number)),
                (_, member) -> Optional.of(linkTo(member.node().name().charAt(1) - '0')),
                settings.calls());
        this.homes = new Homes(
                new ReplicationPorts(this, this, this, Runnable::run, world.odds.random.fork(), settings, _ -> {}));
        this.port = new RequestPorts(
                this,
                new Timers(this, this),
                new RequestAdmission(1, 1),
                new RequestCounters(),
                settings,
                () -> topology,
                _ -> {},
                _ -> {},
                (_, _) -> {},
                "requests");
        this.shrinks = new ShrinkRecoveries(this, scheduler);
        this.sender = new BatchSender(linkTo(node.number), port, scheduler);
    }

    void start() {
        storage.load(node.disk);
        learn();
        scheduler.schedule(
                () -> {
                    storage.booted(
                            world.register.boot(node), world.register.state().version());
                    learn();
                    tick();
                },
                world.odds.latencyNanos());
    }

    void end() {
        scheduler.kill();
        unanswered.forEach(Runnable::run);
    }

    /** Takes the newest agreed state. */
    void learn() {
        if (topology == null
                || topology.agreement().state().version()
                        < world.register.state().version()) {
            topology = topologies.of(world.register.viewOf(node)).orElseThrow();
            storage.assign(topology.agreement().state());
            homes.viewed(topology);
        }
    }

    private void tick() {
        sender.tick();
        storage.pulls.tick();
        scheduler.schedule(this::tick, world.odds.nanosUpTo(500));
    }

    Topology topology() {
        return Objects.requireNonNull(topology);
    }

    ModelLink linkTo(int member) {
        return links.get(member - 1);
    }

    @Override
    public void execute(Runnable task) {
        scheduler.execute(task);
    }

    /** Short timers are late, as on a busy machine. That widens the gaps between steps, and saves idle rounds. */
    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        return scheduler.schedule(
                task, delayNanos > 30 * MILLI ? delayNanos : delayNanos * (1 + world.odds.random.nextInt(10)));
    }

    @Override
    public long monotonicNanos() {
        return originNanos + (world.nowNanos() - sleptNanos) / 100 * percent;
    }

    @Override
    public long skippedNanos() {
        return world.has(BrokenRule.LEASE_OUTLASTS_SLEEP) ? 0 : sleptNanos;
    }

    @Override
    public long wallMillis() {
        return Math.abs(elapsedNanos() / MILLI);
    }
}
