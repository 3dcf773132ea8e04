package io.dotkv.replication.local;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.KeyQuery;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.PullPrompt;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StorageDirectory;
import io.dotkv.replication.backup.Backups;
import io.dotkv.replication.command.CommandRequests;
import io.dotkv.replication.coordinate.ContentRead;
import io.dotkv.replication.coordinate.FewKeysListing;
import io.dotkv.replication.coordinate.JoinedRow;
import io.dotkv.replication.coordinate.PendingRead;
import io.dotkv.replication.coordinate.PendingScan;
import io.dotkv.replication.coordinate.PendingWrite;
import io.dotkv.replication.coordinate.RequestAdmission;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.StringRead;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.epoch.StopHandover;
import io.dotkv.replication.evict.Evictor;
import io.dotkv.replication.feed.Feeds;
import io.dotkv.replication.home.LocalHome;
import io.dotkv.replication.link.RegionLinks;
import io.dotkv.replication.region.DatabaseHandovers;
import io.dotkv.replication.region.DatabaseRouter;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.rule.RuleChanges;
import io.dotkv.replication.strict.GroupSweeper;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local replication layer. It coordinates requests over the storages of the cluster. It also gives the own storage
 * its assignment, and has that storage pull missing writes from its peers.
 *
 * <p>The layer has no threads for requests: a request runs on the threads that deliver it and the answers of the
 * storages. Work on views, assignments and pulls runs on the scheduler, one task at a time. Watches have a scheduler of
 * their own.
 */
public final class LocalReplication implements Replication, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplication.class);
    private static final long LOOK_NANOS = 250_000_000;

    private final RequestCounters counters = new RequestCounters();
    private final ReplicationPorts ports;
    private final RequestPorts requests;
    private final RequestPorts scans;
    private final TopologyTracker topologies;
    private final @Nullable OwnStorage own;
    private final LocalReplicationAdmin admin;
    private final RequestIntake intake;
    private final DatabaseRouter router;
    private final DatabaseHandovers handovers;
    private final RuleChanges ruleChanges;
    private final Homes homes;
    private final LocalHome home;
    private final Evictor evictor;
    private final StrictKeys strict;
    private final Feeds feeds;
    private final SelfCheck check;
    private final RegionLinks links;
    private final Subscription watch;
    private volatile @Nullable ClusterView newestView;
    private volatile @Nullable Topology topology;
    private volatile @Nullable Failure unfinishedUpgrade;

    /**
     * Creates the layer, which begins to work at once.
     *
     * @param own this node's storage, in this process or another; empty if this layer only coordinates
     * @param directory the storages of the other members
     * @param prompt asks the replication layers of other members to pull
     */
    @SuppressWarnings("this-escape")
    public LocalReplication(
            Cluster cluster,
            Optional<Storage> own,
            StorageDirectory directory,
            PullPrompt prompt,
            ReplicationPorts ports) {
        ReplicationSettings settings = ports.settings();
        ReplicationSettings.Requests limits = settings.requests();
        this.ports = ports;
        this.topologies = new TopologyTracker(own, directory, settings.calls());
        this.links = new RegionLinks(ports, this::lacksFarWrite);
        this.requests = new RequestPorts(
                ports.clock(),
                new Timers(ports.clock(), ports.scheduler()),
                new RequestAdmission(limits.max(), limits.maxBytes(), ports.heap()),
                counters,
                settings,
                () -> topology,
                this::unconfirmed,
                this::suspect,
                links::send,
                "requests");
        this.scans = requests.admittedBy(
                new RequestAdmission(limits.maxScans(), limits.maxScanBytes(), ports.heap()), "scans");
        this.own = own.isEmpty() ? null : new OwnStorage(own.get(), cluster, ports, requests);
        this.admin = new LocalReplicationAdmin(ports, prompt, this.own, links);
        this.homes = new Homes(ports);
        CommandRequests commands =
                new CommandRequests(requests, homes, this.own == null ? (_, _, _, _) -> false : this.own::mayLag);
        this.router = new DatabaseRouter(requests, ports, commands, homes);
        this.handovers = new DatabaseHandovers(cluster, ports, router, admin);
        this.ruleChanges = new RuleChanges(cluster, ports, admin);
        this.home = new LocalHome(cluster, ports, () -> topology, homes, router);
        this.evictor = new Evictor(cluster, requests, ports, commands, homes);
        this.check = new SelfCheck(ports, () -> topology);
        this.intake = new RequestIntake();
        this.strict = new StrictKeys(requests, ports.random().fork());
        this.feeds = new Feeds(requests, ports.watches(), strict, links::unconfirmed);
        ports.heap().count(feeds::heldBytes);
        ports.heap().count(this::callBytes);
        own.ifPresent(storage -> new GroupSweeper(storage, strict, requests, ports.scheduler()).start());
        this.watch = cluster.watch(view -> ports.scheduler().execute(() -> viewed(view)));
        ports.scheduler().scheduleTick(this::look, LOOK_NANOS);
    }

    /** The size of the unanswered calls to all storages. */
    private long callBytes() {
        Topology now = topology;
        return now == null
                ? 0
                : now.all().stream().mapToLong(ReplicaClient::heldBytes).sum();
    }

    /**
     * Checks periodically for two changes that bring no new view of the cluster. First, the lowest format version among
     * the members can change, because a storage tells its version only when the gRPC stream to it opens. Second, the
     * storage of the home can stop answering, so that this node may have to become the home.
     */
    private void look() {
        router.tick();
        if (requests.admission().isClosed()) {
            return;
        }
        if (newestView != null && topologies.hasOtherFormat(newestView)) {
            viewed(newestView);
        }
        if (newestView != null) {
            home.tick(newestView);
            handovers.tick(newestView);
            ruleChanges.tick(newestView, topology);
        }
        ports.scheduler().scheduleTick(this::look, LOOK_NANOS);
    }

    private void unconfirmed(ReplicaClient replica) {
        admin.unconfirmed(replica);
    }

    private void suspect(Key key) {
        if (own != null) {
            own.suspect(key);
        }
    }

    private void lacksFarWrite() {
        if (own != null) {
            own.hintFar();
        }
    }

    private void viewed(ClusterView view) {
        if (waitsForUpgrade(view)) {
            return;
        }
        newestView = view;
        Optional<Topology> newer = topologies.of(view);
        newer.ifPresent(current -> links.viewed(view, current));
        newer.ifPresent(homes::viewed);
        newer.ifPresent(router::viewed);
        topology = newer.orElse(topology);
        admin.viewed(view, topology);
        if (own != null) {
            own.viewed(view, newer);
            evictor.viewed();
        }
        router.tick();
        handovers.tick(view);
    }

    /** Changes how many requests are coordinated at once. Any thread. */
    public void limitRequests(long max) {
        requests.admission().limit(Math.toIntExact(max));
    }

    /** Changes how many scans are coordinated at once. Any thread. */
    public void limitScans(long max) {
        scans.admission().limit(Math.toIntExact(max));
    }

    /** Changes the read limit of the background scrub, from its next partition on. Any thread. */
    public void limitScrub(long bytesPerSecond) {
        if (own != null) {
            own.limitScrub(bytesPerSecond);
        }
    }

    public StrictKeys strict() {
        return strict;
    }

    public LocalHome home() {
        return home;
    }

    /** The newest view of the cluster that this layer has got. */
    public Optional<ClusterView> view() {
        return Optional.ofNullable(newestView);
    }

    public Backups backups() {
        return new Backups(requests, strict, homes, () -> ports.random().nextLong());
    }

    public Evictions evictions() {
        return evictor;
    }

    public Feeds feeds() {
        return feeds;
    }

    public RegionLinks links() {
        return links;
    }

    public ReplicationAdmin admin() {
        return admin;
    }

    @Override
    public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
        return intake.serve(write, requests, current -> {
            PartitionId partition = current.partitionOf(write.key());
            TokenCodec.Decoded decoded = current.tokens().decode(write.mutation(), partition);
            return newest -> {
                PendingWrite pending = new PendingWrite(write, decoded, newest, requests);
                boolean mayLag = own != null && own.mayLag(newest, partition, pending.coordinator(), write.level());
                return write.isRetry() || mayLag ? pending.startAfterCatchUp() : pending.start();
            };
        });
    }

    @Override
    public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
        CompletionStage<Result<JoinedRow>> row = row(read);
        return Result.cancelling(
                row,
                Result.then(
                        row,
                        stored -> new StringRead(read, requests, this::row)
                                .complete(stored)
                                .thenApply(whole -> whole.flatMap(
                                        joined -> joined.values(read, Objects.requireNonNull(topology))))));
    }

    @Override
    public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
        return new ContentRead(read, requests, this::row).whole();
    }

    /** Reads a page of everything under a key. An empty token asks for the first page. */
    public CompletionStage<Result<KeyContent>> contentPage(
            Operation.Read read, String token, boolean namesLargeString) {
        return new ContentRead(read, requests, this::row).page(token, namesLargeString);
    }

    /**
     * Reads a row, and counts the read as a use of the key, which delays the key's eviction. The result includes
     * expired leaves. The control row of a large collection stores the collection's expiry as a leaf that expires at
     * that time. Without that leaf, the caller could not tell that the elements have expired.
     */
    private CompletionStage<Result<JoinedRow>> row(Operation.Read read) {
        evictor.used(read.key());
        return unusedRow(read);
    }

    /** Runs commands on ordinary keys. */
    public CompletionStage<Result<List<Result<Executed>>>> run(RunCommands operation) {
        home.count(operation);
        return router.run(operation);
    }

    /** Makes the staged changes of commands durable at as many replicas as their level needs. */
    public CompletionStage<Result<Integer>> commit(CommitCommands operation) {
        return router.commandsOf(operation.epochs()).commit(operation);
    }

    public CompletionStage<Result<Boolean>> spill(SpillCommands operation) {
        return router.commandsOf(operation.epochs()).spill(operation);
    }

    /** Reads a row, but does not count the read as a use of the key, which would delay the key's eviction. */
    private CompletionStage<Result<JoinedRow>> unusedRow(Operation.Read read) {
        return intake.serve(read, requests, current -> {
            DotSet session = read.session().isPresent()
                    ? current.tokens().context(read.session().get(), current.partitionOf(read.key()))
                    : DotSet.EMPTY;
            return newest -> new PendingRead(read, session, newest, requests).start(Function.identity());
        });
    }

    @Override
    public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
        KeyQuery listing = scan.listing();
        RequestPorts port = listing != null ? router.portsOf(DatabaseKeys.databaseOf(scan.prefix()), scans) : scans;
        return intake.serve(scan, port, current -> {
            Bytes after = scan.page().isPresent()
                    ? current.tokens().page(scan.page().get(), scan.prefix(), scan.range())
                    : listing != null ? listing.from().after() : Bytes.EMPTY;
            return newest -> new PendingScan(
                            scan, after, newest, port, read -> new StringRead(read, requests, this::unusedRow).start())
                    .start();
        });
    }

    @Override
    public CompletionStage<Result<ScrubReport>> scrub(ScrubJob job, ScrubListener listener) {
        if (own == null || requests.admission().isClosed()) {
            return Result.refused(
                    own == null ? FailureMessages.noOwnStorage("The scrub") : FailureMessages.stopping("The scrub"));
        }
        return CompletableFuture.supplyAsync(() -> own.scrub(job, listener), ports.scheduler()::execute)
                .thenCompose(Function.identity());
    }

    CompletionStage<Result<FewKeys>> list(ListFewKeys operation) {
        return new FewKeysListing(scans, ports.scheduler()).start(operation);
    }

    /** The version of the layout that this node knows; 0 while no cluster has formed. */
    public long layoutVersion() {
        Topology current = topology;
        return current == null ? 0 : current.placement();
    }

    /** The actual level that a requested level stands for in this cluster. */
    public Consistency resolve(Consistency level) {
        Topology current = topology;
        return level.in(current != null && current.hasRegions());
    }

    /** Whether the region of this node is being added, so that other regions serve some of its requests. */
    public boolean isRegionFilling() {
        Topology current = topology;
        return current != null && current.isRegionFilling();
    }

    /** The refusal of all requests while the layer waits for members that are too old; otherwise null. */
    @Nullable
    Failure unfinishedUpgrade() {
        return unfinishedUpgrade;
    }

    /**
     * Whether the layer has to wait for members that are too old. Meanwhile the layer neither assigns its storage nor
     * calls another storage, because the old members would misread its rows. Once the layer works, the cluster layer
     * stops any node that arrives and is too old, so the layer never waits again.
     */
    private boolean waitsForUpgrade(ClusterView view) {
        List<NodeId> tooOld = topology == null ? view.tooOld() : List.of();
        Failure now = tooOld.isEmpty() ? null : Failure.besideTooOld(tooOld);
        if (now != null && !now.equals(unfinishedUpgrade)) {
            LOG.warn("This node does not serve yet, because {}.", ClusterMessages.tooOld(tooOld));
        }
        unfinishedUpgrade = now;
        return now != null;
    }

    /** The settings of the databases; the defaults before a cluster has formed. */
    public KeyspaceSettings keyspace() {
        Topology current = topology;
        return current == null ? KeyspaceSettings.DEFAULT : current.agreement().settings();
    }

    /** From now on, the layer is ready only while it passes the {@link SelfCheck}. Call this once. */
    public void startSelfCheck() {
        ports.watches().execute(check::run);
    }

    public ReplicationStatus status() {
        return counters.status(
                isReady() && check.passes(),
                own == null || own.isAssigned(),
                requests.admission().inFlight() + scans.admission().inFlight(),
                admin.pulls());
    }

    /** The streams to the storages of other nodes. */
    public List<ReplicationStatus.StreamStatus> streams() {
        return admin.streams();
    }

    /** Whether a cluster has formed and a storage is reachable. The own storage counts only with a voting replica. */
    private boolean isReady() {
        Topology current = topology;
        return current != null
                && !requests.admission().isClosed()
                && current.all().stream()
                        .anyMatch(replica -> replica.isReachable() && (!replica.isOwn() || own == null || own.votes()));
    }

    /** Hands the commands of the own storage over to other nodes. Call this first when the process is to stop. */
    public CompletionStage<Void> handOver() {
        Topology current = topology;
        return current == null ? CompletableFuture.completedFuture(null) : StopHandover.start(homes, current, ports);
    }

    /**
     * Takes no more requests. The stage completes when the accepted requests are done: answered, and with no
     * call to a storage under way.
     */
    public CompletionStage<Void> drain() {
        return CompletableFuture.allOf(
                requests.admission()
                        .close()
                        .thenCompose(_ -> own == null ? CompletableFuture.completedFuture(null) : own.drain())
                        .thenCompose(_ -> links.drain())
                        .toCompletableFuture(),
                evictor.drain().toCompletableFuture(),
                scans.admission().close().toCompletableFuture());
    }

    /** Takes no more requests and pulls no more; requests that were taken go on. */
    @Override
    public void close() {
        watch.close();
        links.close();
        var _ = drain();
        if (own != null) {
            ports.scheduler().execute(own::stop);
        }
    }
}
