package io.dotkv.launcher.node;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.net.HostPort;
import io.dotkv.redis.blocking.PendingPops;
import io.dotkv.redis.blocking.UnconfirmedPops;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.connection.CacheParameters;
import io.dotkv.redis.connection.ClusterEnabled;
import io.dotkv.redis.connection.ClusterModeCommand;
import io.dotkv.redis.connection.ConnectionCommands;
import io.dotkv.redis.connection.LocalSentinel;
import io.dotkv.redis.connection.NodeFacts;
import io.dotkv.redis.connection.NumberParameter;
import io.dotkv.redis.connection.Observation;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.SettingsRegister;
import io.dotkv.redis.forward.ForwardedScripts;
import io.dotkv.redis.forward.ForwardingPorts;
import io.dotkv.redis.forward.ProgramForwarder;
import io.dotkv.redis.forward.ProgramHost;
import io.dotkv.redis.forward.grpc.GrpcProgramStreams;
import io.dotkv.redis.keys.DataCommands;
import io.dotkv.redis.port.PortStatistics;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.port.SpoolSpace;
import io.dotkv.redis.pubsub.KeyWakeups;
import io.dotkv.redis.pubsub.KeyspaceEvents;
import io.dotkv.redis.pubsub.PubSubCommands;
import io.dotkv.redis.pubsub.SubscriptionCounts;
import io.dotkv.redis.script.RunningScripts;
import io.dotkv.redis.script.ScriptCommands;
import io.dotkv.redis.script.ScriptLimits;
import io.dotkv.redis.script.SessionLibraryLoader;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.shard.LocalShard;
import io.dotkv.redis.shard.ShardPorts;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.server.NodeServer;
import io.dotkv.server.connection.Connections;
import io.dotkv.server.connection.FileLimits;
import io.dotkv.server.connection.SidePort;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.telemetry.activity.DatabaseSurvey;
import io.dotkv.telemetry.metrics.NodeMetrics;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts together the Redis port of a node, and opens and closes it. */
final class RedisServices {

    private static final Logger LOG = LoggerFactory.getLogger(RedisServices.class);
    private static final long FINISH_MILLIS = 2_000;

    private final NodeSettings settings;
    private final NodeSettings.RedisChoice choice;
    private final NodeServer server;
    private final RedisPort port;
    private final LocalSentinel sentinel;
    private final LocalShard shard;
    private final SettingsRegister register;
    private final ProgramHost host;
    private final PendingPops pending;
    private final @Nullable UnconfirmedPops unconfirmed;
    private final RunningScripts scripts = new RunningScripts();
    private volatile @Nullable SidePort listening;
    private volatile @Nullable SidePort shardListening;

    RedisServices(NodeSettings settings, Ports ports, Layers layers, NodeServer server) {
        this.settings = settings;
        this.choice = settings.redis().orElseThrow();
        this.server = server;
        NodeSettings.RequestLimits limits = settings.requests();
        ClientApi api = layers.clientApi();
        this.register =
                new SettingsRegister(layers.members(), ports.scheduler(), choice.strictDatabase(), choice.caches());
        CommandTable commands = new CommandTable();
        KeyspaceEvents events = new KeyspaceEvents(layers.bus());
        WaitingLines lines = new WaitingLines(new KeyWakeups(layers.bus(), ports.watches()));
        DatabaseSettings ofDatabases = new DatabaseSettings(
                choice.level(), limits.defaultDeadline().toNanos(), limits.maxValueBytes(), server.memory(), register);
        Databases.Listeners listeners = new Databases.Listeners(events.listener(commands), lines);
        Databases databases = new Databases(api, ports.clock(), ports.random(), ofDatabases, listeners);
        databases.home(Objects.requireNonNull(layers.replication()).home());
        databases.onUnchosenStrictWrite(layers.strictWrites()::wrote);
        databases.onProgram(layers.spans()::ran);
        LocalReplication layer = Objects.requireNonNull(layers.replication());
        // The node ends and undoes pops in no user's name, so it needs a client API that checks no roles.
        Databases unchecked = new Databases(
                new LocalClientApi(layer, ports.clock()), ports.clock(), ports.random(), ofDatabases, listeners);
        this.pending = new PendingPops(
                layer,
                unchecked,
                new PendingPops.Members(settings.name(), layer::view),
                ports.scheduler(),
                ports.random());
        this.unconfirmed = choice.redelivering().isEmpty()
                ? null
                : new UnconfirmedPops(layer, unchecked, choice.redelivering(), ports.scheduler(), ports.random());
        Observation observation = new Observation(layers.bus(), layers.heap(), settings.memory());
        LocalStorage storage = layers.storage();
        Sessions sessions = new Sessions(
                databases, commands, observation, scripts, number -> storage != null && storage.isFull(number));
        this.port = new RedisPort(sessions, api, ports.security(), SpoolSpace.in(settings.data()));
        ScriptCommands lua = ScriptCommands.addTo(
                commands, ScriptLimits.of(settings.memory().scriptBytes()), scripts, choice.runsScripts());
        CommandHome home = Objects.requireNonNull(layers.replication()).home();
        NodeFacts facts = new NodeFacts(
                settings.name().name(),
                Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), "unknown"),
                settings.layout().role().zone(),
                diskOf(settings.storage()),
                choice.isClusterMode(),
                this::port,
                Connections.bound(FileLimits.ofProcess(), settings.memory()),
                () -> Node.isServing(layers.replication()) && isReady(),
                keysOf(
                        layers.storage(),
                        layers.databases(),
                        Objects.requireNonNull(layers.replication()).evictions()),
                new NodeFacts.Parts(
                        lua::memory,
                        () -> SubscriptionCounts.of(layers.bus()),
                        server::rejectedConnections,
                        () -> ports.security()
                                .certificates()
                                .map(own -> new NodeFacts.Certificate(own.serial(), own.expiresAt()))),
                new NodeFacts.Peers(() -> home.current(choice.level()), home::responds, layers::clusterId),
                Objects.requireNonNull(layers.replication()).admin()::regionLags);
        ForwardingPorts forwarding = forwardingPorts(layers, ports, lua.forwarded());
        sessions.route(new ProgramForwarder(forwarding, databases));
        this.host = new ProgramHost(
                sessions,
                forwarding,
                () -> listening != null && facts.isServing().getAsBoolean());
        layers.programService().serve(host);
        layers.transferService().serve(new SessionLibraryLoader(sessions, ports::loopHere));
        DataCommands.addTo(sessions, lines, pending, unconfirmed, layers.bus().bookmarks(), layers::replicas);

        new PubSubCommands(layers.bus(), layers.heap().budget(settings.memory().inboxBytes())).addTo(commands);

        this.sentinel = new LocalSentinel(layers.bus(), port, facts, choice.sentinel(), ports.watches());
        ConnectionCommands.addTo(commands, port, facts, parameters(facts, events), observation, sentinel);
        sessions.redirection(new ClusterModeCommand(sentinel, facts, port));
        this.shard = new LocalShard(shardPorts(ports, home, sentinel), layers.bus());
        var _ = layers.members().watch(view -> {
            observation.follow(view);
            sentinel.follow(view);
        });
    }

    private ShardPorts shardPorts(Ports ports, CommandHome home, LocalSentinel local) {
        return new ShardPorts(
                settings.name(),
                ports.clock(),
                ports.watches(),
                () -> SlotSet.copyOf(home.ownSlots(choice.level(), 0)),
                home::responds,
                local::canServe);
    }

    private ForwardingPorts forwardingPorts(Layers layers, Ports ports, ForwardedScripts lua) {
        GrpcProgramStreams lines = new GrpcProgramStreams(settings.name(), layers.channels()::replication);
        var _ = layers.members().watch(view -> lines.follow(view.members()));
        return new ForwardingPorts(
                settings.name(),
                Objects.requireNonNull(layers.replication()).home(),
                lines,
                ports.watches(),
                ports.security().vouchers(),
                lua,
                layers.bus());
    }

    private static NodeFacts.Disk diskOf(NodeSettings.StorageChoice storage) {
        if (!storage.engine().isDurable()) {
            return NodeFacts.Disk.NONE;
        }
        return storage.durability() == StorageSettings.Durability.SYNC
                ? NodeFacts.Disk.SYNCED
                : NodeFacts.Disk.PERIODIC;
    }

    private static NodeFacts.Keys keysOf(
            @Nullable LocalStorage storage, DatabaseSurvey databases, Evictions evictions) {
        return new NodeFacts.Keys(
                storage == null ? () -> CompletableFuture.completedFuture(List.of()) : databases::sizes,
                () -> storage == null ? 0 : storage.statistics().expiredRows(),
                evictions::evictedKeys,
                evictions::wholeBytes);
    }

    /** The parameters of {@code CONFIG}, which describe this node in the terms of Redis. */
    private List<ConfigParameter> parameters(NodeFacts facts, KeyspaceEvents events) {
        boolean isDurable = facts.disk() != NodeFacts.Disk.NONE;
        boolean isSynced = facts.disk() == NodeFacts.Disk.SYNCED;
        return List.of(
                events,
                ConfigParameter.fixed("appendonly", isDurable ? "yes" : "no"),
                ConfigParameter.fixed("appendfsync", !isDurable ? "no" : isSynced ? "always" : "everysec"),
                ConfigParameter.fixed("save", ""),
                ConfigParameter.fixed("databases", DatabaseKeys.COUNT),
                new ClusterEnabled(facts),
                ConfigParameter.fixed("maxclients", facts.maxConnections()),
                new CacheParameters(register).size(),
                new CacheParameters(register).policy(),
                ConfigParameter.fixed("proto-max-bulk-len", settings.requests().maxValueBytes()),
                busyThreshold("busy-reply-threshold"),
                busyThreshold("lua-time-limit"),
                ConfigParameter.fixed("timeout", 0));
    }

    private ConfigParameter busyThreshold(String name) {
        return new NumberParameter(name, 0, Long.MAX_VALUE, scripts::thresholdMillis, scripts::thresholdMillis);
    }

    void observeBy(NodeMetrics metrics) {
        PortStatistics counted = port.statistics();
        metrics.observeRedis(counted::connections, counted.commands(), counted.errors(), counted.cuts());
    }

    HostPort address() {
        return choice.listen();
    }

    /** Whether the node knows which database is the strict one. */
    boolean isReady() {
        return register.isReady();
    }

    void servingChanged() {
        shard.lookNow();
    }

    void start() throws IOException {
        register.start();
        if (choice.runsScripts()) {
            ScriptCommands.warnIfUnavailable();
        }
        pending.start();
        if (unconfirmed != null) {
            unconfirmed.start();
        }
        listening = server.listen(choice.listen().socketAddress(), port);
        sentinel.start(new HostPort((address().isWildcard() ? settings.advertise() : address()).host(), port()));
        LOG.info(
                "node {} speaks the Redis protocol on {}",
                settings.name(),
                new HostPort(address().host(), port()));
    }

    /** Opens the shard port, after {@link #start}. */
    void startShard(ShardOptions.ShardAddresses second) throws IOException {
        HostPort address = second.listen();
        shardListening = server.listen(address.socketAddress(), port.asShard(shard));
        String host = (address.isWildcard() ? settings.advertise() : address).host();
        shard.start(new HostPort(host, shardPort()), second.advertised());
        LOG.info(
                "node {} is a shard for Redis clients on {}",
                settings.name(),
                new HostPort(address.host(), shardPort()));
    }

    /** The number of the shard port; 0 unless it has started. */
    int shardPort() {
        SidePort open = shardListening;
        return open == null ? 0 : open.port();
    }

    /** The number of the Redis port; 0 until the port has started. */
    int port() {
        SidePort open = listening;
        return open == null ? 0 : open.port();
    }

    /** Answers the commands that have arrived, and closes all connections. */
    void stop() {
        SidePort open = listening;
        if (open == null) {
            return;
        }
        shard.stop();
        sentinel.stop();
        Optional.ofNullable(shardListening).ifPresent(SidePort::close);
        open.close();
        try {
            CompletableFuture.allOf(port.finish(), host.finish()).get(FINISH_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "{} Redis connections were still busy after {} ms and are closed",
                    port.statistics().connections(),
                    FINISH_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        var _ = port.abort();
        pending.stop()
                .completeOnTimeout(null, FINISH_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        if (unconfirmed != null) {
            unconfirmed.stop();
        }
    }
}
