package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.kernel.simulated.SimulatedTime.SimulatedProcess;
import io.dotkv.node.NodeAssembly.ClusterStoppedException;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One node: a machine with a disk and a clock, on which one process after the other runs all layers. Ends and starts
 * are called from outside of its processes, or by the disk at a write.
 */
public final class SimulatedNode {
    private static final long DRAIN_NANOS = 5_000_000_000L;
    /** In which a node that is a member no more has met another, which has told it so. */
    private static final long REFUSED_WITHIN_NANOS = 10 * SimulationContext.SECOND;

    private static final Set<PartitionId> ALL_PARTITIONS = IntStream.range(0, PartitionId.MAX_PARTITIONS)
            .mapToObj(PartitionId::new)
            .collect(Collectors.toSet());

    private final NodeId id;
    private final Host host;
    private final SimulationContext context;
    private final RandomSource random;
    private final SimulatedDisk disk;
    private final SimulatedClock clock;
    private @Nullable NodeLife life;
    private boolean stopping;
    private boolean withheld;
    private String instance = "";
    private boolean hadNoCluster = true;
    private String region = "";
    private boolean hasClients = true;
    private boolean isGivenUp;

    public SimulatedNode(
            NodeId id, SimulationContext context, SimulatedDisk disk, SimulatedClock clock, RandomSource random) {
        this.id = id;
        this.context = context;
        this.host = context.network().addHost(context.hostNameOf(id));
        this.disk = disk;
        this.clock = clock;
        this.random = random;
    }

    public NodeId id() {
        return id;
    }

    /** The region that its processes are told at their start; empty for none. */
    public String region() {
        return region;
    }

    public void placeIn(String other) {
        region = other;
    }

    /** No client calls it from now on. */
    public void loseClients() {
        hasClients = false;
    }

    /** A node for a client to call: one of these that {@linkplain #loseClients has clients}, or else one of all. */
    public static SimulatedNode anyCalled(List<SimulatedNode> near, List<SimulatedNode> all, RandomSource chooser) {
        SimulatedNode node = near.get(chooser.nextInt(near.size()));
        return node.hasClients ? node : anyCalled(all, all, chooser);
    }

    /** An operator does without the writes that only this node has. */
    public void giveUp() {
        isGivenUp = true;
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }

    /** Tells later whether the cluster can still count on all that this node has stored by now. */
    BooleanSupplier data() {
        boolean syncs = context.profile().storage().shards().sync();
        int losses = disk.losses(syncs);
        return () -> !isGivenUp && disk.losses(syncs) == losses;
    }

    public Host host() {
        return host;
    }

    public SimulatedDisk disk() {
        return disk;
    }

    public SimulatedClock clock() {
        return clock;
    }

    RandomSource random() {
        return random;
    }

    public boolean isUp() {
        return life != null;
    }

    /**
     * Whether it runs, all its replicas vote, and its boot is agreed on, so that nothing is found out any more about
     * its disk.
     */
    public boolean isWhole() {
        return life != null
                && life.hasActor()
                && clocks().filter(all -> all.stream().allMatch(PartitionClock::voting))
                        .isPresent();
    }

    /** The durable state of its replica of a partition, if it runs and has one. */
    public Optional<PartitionClock> clockOf(PartitionId partition) {
        return life == null
                ? Optional.empty()
                : clocks(Set.of(partition)).flatMap(one -> one.stream().findFirst());
    }

    /** The clocks of all replicas. A call that names no partition would wait for the batches that they hold. */
    public Optional<List<PartitionClock>> clocks() {
        return clocks(ALL_PARTITIONS);
    }

    /** The clocks of these replicas. Empty unless the storage tells them at once. */
    public Optional<List<PartitionClock>> clocks(Set<PartitionId> partitions) {
        var answer = storage().call(new Requests.Clocks(partitions)).toCompletableFuture();
        return answer.getNow(Outcome.unknown("it takes long")) instanceof Outcome.Done<List<PartitionClock>>(var clocks)
                ? Optional.of(clocks)
                : Optional.empty();
    }

    /** It has shown this view. */
    void showed(ClusterView view) {
        hadNoCluster = view.agreement().isEmpty();
        view.member(id).ifPresent(self -> instance = self.instance());
    }

    /** Whether it runs without knowing its cluster, was ended before it knew, or is still to come. */
    public boolean looksForItsCluster() {
        return life == null
                ? hadNoCluster
                : view().flatMap(ClusterView::agreement).isEmpty();
    }

    /** Its storage issues dots as this actor from now on. */
    void worksAs(Actor actor) {
        living().worksAs(actor);
    }

    /** That the life which its disk had last is a member no more, if it is so. */
    public Optional<DepartedMember> departure() {
        return context.departures().of(instance);
    }

    /** Whether it has been a member, and is one still as far as is known. */
    public boolean isMember() {
        return !instance.isEmpty() && departure().isEmpty();
    }

    /** Whether it runs as that acceptor. */
    public boolean isAcceptor(AcceptorId acceptor) {
        return isUp() && isMember() && acceptor.instance().equals(instance);
    }

    /**
     * Why it is not as it should be at rest, if it is not: a member works, and whoever is one no more stops when it
     * starts.
     */
    public Optional<String> trouble() {
        if (departure().isPresent()) {
            return Optional.ofNullable(life)
                    .filter(running -> running.ageNanos() > REFUSED_WITHIN_NANOS)
                    .map(running -> id + " is a member no more, and goes on");
        }
        if (life == null || !life.replication().status().ready()) {
            return Optional.of(id + " does not run, or is not ready");
        }
        boolean knowsAll = view().flatMap(ClusterView::agreement)
                .filter(agreement -> agreement.state().departures().size()
                        == context.departures().count())
                .isPresent();
        if (!knowsAll) {
            return Optional.of(id + " does not know of all departures");
        }
        return life.hasActor()
                ? Optional.empty()
                : Optional.of(id + " with instance " + instance + " has no boot; it knows "
                        + view().flatMap(ClusterView::agreement));
    }

    private NodeLife living() {
        if (life == null) {
            throw new IllegalStateException(id + " is down");
        }
        return life;
    }

    /** The storage that it offers. */
    public Storage storage() {
        return living().storage();
    }

    public LocalReplication replication() {
        return living().replication();
    }

    /** Proposes a change of the settings that this node knows, and tells whether the cluster has agreed. */
    public CompletionStage<Boolean> changeSettings(UnaryOperator<KeyspaceSettings> change) {
        Agreement known = view().flatMap(ClusterView::agreement).orElse(null);
        if (known == null) {
            return CompletableFuture.completedFuture(false);
        }
        SettingsRecord before = known.state().settings();
        SettingsRecord wanted = new SettingsRecord(before.revision() + 1, change.apply(before.value()));
        return living().cluster()
                .agreeOn(known.clusterId(), new SettingsChange(wanted))
                .handle((_, refusal) -> refusal == null);
    }

    public NodeProcess endpoint() {
        return living().endpoint();
    }

    /** The newest view that it has shown. */
    public Optional<ClusterView> view() {
        return Optional.ofNullable(life).flatMap(NodeLife::view);
    }

    /** Begins a process on what the disk has; a process that cannot begin is tried again later. */
    public void start() {
        if (life != null || withheld) {
            return;
        }
        SimulatedProcess process = context.time().process();
        NodeProcess endpoint =
                new NodeProcess(host, process, clock, context.fittings().scheduler(id, clock.measuring(process)));
        try {
            MountedDisk mounted = disk.mount(endpoint, () -> end("died at a write"));
            NodeLife begun = new NodeLife(this, context, endpoint, mounted, failure -> failed(endpoint, failure));
            life = begun;
            context.network().listen(endpoint);
            context.trace().event(id.name(), "starts");
            begun.begin();
        } catch (IOException | EngineException e) {
            endpoint.die();
            context.trace().event(id.name(), "cannot start: " + e.getMessage());
            context.restartLater(this);
        }
    }

    /** Nobody starts it until it is {@linkplain #release released}. */
    public void withhold() {
        withheld = true;
    }

    /** It is started, and may be from now on. */
    public void release() {
        withheld = false;
        start();
    }

    /** The process has found out that it cannot go on. */
    private void failed(NodeProcess endpoint, Throwable failure) {
        boolean isKnownDamage =
                failure instanceof DamagedDataException && disk.engine().wasDamaged();
        if (!(failure instanceof DiskFault || failure instanceof ClusterStoppedException || isKnownDamage)) {
            context.defect(id + " failed by a defect: " + failure);
        }
        endpoint.in(random.nextInt(200) * SimulationContext.MILLI, () -> end("failed: " + failure.getMessage()));
    }

    /** Ends the process at once, as a signal does that cannot be caught. */
    public void kill() {
        end("is killed");
    }

    /** Ends the process; it is started again later. */
    private void end(String how) {
        NodeLife ending = life;
        if (ending == null) {
            return;
        }
        context.trace().event(id.name(), how);
        life = null;
        stopping = false;
        ending.endpoint().die();
        context.network().ended(ending.endpoint());
        context.restartLater(this);
    }

    /** Ends the process as an operator does: what was taken is finished, the others are told, the storage is closed. */
    public void stop() {
        NodeLife ending = life;
        if (ending == null || stopping) {
            return;
        }
        stopping = true;
        context.trace().event(id.name(), "is told to stop");
        boolean[] left = {false};
        Runnable leave = () -> {
            if (!left[0]) {
                left[0] = true;
                ending.cluster().leave().whenComplete((done, failure) -> close(ending));
            }
        };
        ending.endpoint().scheduler().schedule(leave, DRAIN_NANOS);
        ending.endpoint()
                .scheduler()
                .execute(() -> ending.replication()
                        .handOver()
                        .thenCompose(_ -> ending.replication().drain())
                        .whenComplete((done, failure) -> leave.run()));
    }

    private void close(NodeLife ending) {
        if (!ending.endpoint().isAlive()) {
            return;
        }
        try {
            ending.close();
            end("has stopped");
        } catch (EngineException e) {
            end("has stopped, and could not close its storage: " + e.getMessage());
        }
    }
}
