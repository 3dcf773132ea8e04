package io.dotkv.redis.connection;

import io.dotkv.bus.Bus;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HeapPool;
import io.dotkv.redis.Request;
import io.dotkv.redis.monitor.CommandStatistics;
import io.dotkv.redis.monitor.LatencySpikes;
import io.dotkv.redis.monitor.Monitors;
import io.dotkv.redis.monitor.SlowCommands;
import io.dotkv.redis.session.CommandObserver;
import io.dotkv.redis.session.CommandObserver.Source;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.EndedCall;
import io.dotkv.redis.session.RemoteClient;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.tracking.Invalidations;
import io.dotkv.redis.tracking.TrackingTable;
import io.dotkv.server.limits.MemoryPlan;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Passes the commands of a node's Redis port to the statistics, the slow log and the monitors. Any thread. */
public final class Observation implements CommandObserver {

    /** As in Redis, {@code MONITOR} does not show these administrative commands. */
    private static final Set<String> UNSHOWN = Set.of("monitor", "config", "slowlog", "commandlog", "latency");

    final CommandStatistics statistics = new CommandStatistics();
    final SlowCommands slow = new SlowCommands();
    final LatencySpikes spikes = new LatencySpikes();
    final Monitors monitors;
    final TrackingTable tracking;
    private final Invalidations invalidations;
    private volatile @Nullable ClusterView view;

    public Observation(Bus bus, HeapPool heap, MemoryPlan memory) {
        this.monitors = new Monitors(bus, heap.budget(memory.inboxBytes()));
        this.tracking = new TrackingTable(bus, heap, memory.trackingBytes());
        this.invalidations = new Invalidations(bus);
    }

    /**
     * Takes a new view of the cluster. A new layout invalidates all that clients with {@code CLIENT TRACKING} have
     * cached. The reason: a client may have read from a replica that lacked a write. If that replica gives its
     * partition away, it may never get the write, and so never send the invalidation.
     */
    public void follow(ClusterView newest) {
        ClusterView former = view;
        view = newest;
        if (hasSplitMember()) {
            tracking.lost();
        } else if (former != null
                && !former.agreement()
                        .map(agreed -> agreed.state().layout())
                        .equals(newest.agreement().map(agreed -> agreed.state().layout()))) {
            tracking.invalidateAll();
        }
    }

    /**
     * Whether a live member runs its storage in a process of its own. That storage is not on the bus between the nodes,
     * so tracking clients would not hear of its changes.
     */
    boolean hasSplitMember() {
        ClusterView now = view;
        return now != null
                && now.members().stream()
                        .filter(Member::isLive)
                        .map(Member::addresses)
                        .anyMatch(
                                at -> at.storage().isPresent() && !at.storage().equals(at.replication()));
    }

    List<ConfigParameter> parameters() {
        return List.of(
                new NumberParameter(
                        "slowlog-log-slower-than", -1, Long.MAX_VALUE, slow::thresholdMicros, slow::setThresholdMicros),
                new NumberParameter(
                        "slowlog-max-len", 0, SlowCommands.MAX_ENTRIES, slow::maxEntries, slow::setMaxEntries),
                new NumberParameter(
                        "commandlog-execution-slower-than",
                        -1,
                        Long.MAX_VALUE,
                        slow::thresholdMicros,
                        slow::setThresholdMicros),
                new NumberParameter(
                        "commandlog-slow-execution-max-len",
                        0,
                        SlowCommands.MAX_ENTRIES,
                        slow::maxEntries,
                        slow::setMaxEntries),
                new NumberParameter(
                        "latency-monitor-threshold",
                        0,
                        Long.MAX_VALUE,
                        spikes::thresholdMillis,
                        spikes::setThresholdMillis),
                new NumberParameter(
                        "tracking-table-max-keys", 0, Long.MAX_VALUE, tracking::maxKeys, tracking::setMaxKeys));
    }

    @Override
    public void began(Session session, Source source, CommandSpec command, Request request) {
        if (monitors.areAny() && isShownAtOnce(command)) {
            show(session, source, command, request);
        }
    }

    @Override
    public void ended(Session session, Source source, CommandSpec command, Request request, Reply reply, long nanos) {
        RemoteClient remoteClient = session.remoteClient();
        long micros = nanos / 1_000;
        boolean isSlow = remoteClient == null ? slow.isSlow(micros) : remoteClient.isSlow(micros);
        List<Bytes> slowWords = isSlow ? SlowCommands.wordsOf(command, request) : List.of();
        if (remoteClient == null) {
            statistics.ended(command, request, reply, nanos);
            note(session, command, nanos, slowWords, reply instanceof Reply.Failed);
        } else {
            remoteClient.ended(CommandStatistics.summaryOf(command, request, reply, nanos, slowWords));
        }
        if (monitors.areAny() && !isShownAtOnce(command)) {
            show(session, source, command, request);
        }
    }

    @Override
    public void endedAtHome(Session session, EndedCall call) {
        CommandSpec command = session.commands().find(Bytes.utf8(call.command()));
        if (command != null) {
            statistics.ended(command, call);
            note(session, command, call.nanos(), call.slowWords(), !call.error().isEmpty());
        }
    }

    @Override
    public boolean isMonitored() {
        return monitors.areAny();
    }

    @Override
    public long slowMicros() {
        return slow.thresholdMicros();
    }

    /** @param slowWords empty unless the command was slow */
    private void note(Session session, CommandSpec command, long nanos, List<Bytes> slowWords, boolean hasFailed) {
        if (!slowWords.isEmpty()) {
            slow.add(Subcommands.clientOf(session), slowWords, nanos / 1_000);
        }
        if (spikes.isSpike(nanos / 1_000_000)) {
            spikes.add(Instant.now().getEpochSecond(), nanos / 1_000_000);
        }
        if (invalidations.isListening() && command.name().startsWith("flush") && !hasFailed) {
            invalidations.everything();
        }
    }

    @Override
    public void refused(@Nullable CommandSpec command, Reply.Failed refusal) {
        statistics.refused(command, refusal);
    }

    /**
     * Whether monitors see a command when it begins instead of when it ends. A script must appear before the commands
     * that it calls, and a blocking command may never end.
     */
    private static boolean isShownAtOnce(CommandSpec command) {
        return command.has(Flag.SCRIPT) || command.has(Flag.BLOCKING);
    }

    private void show(Session session, Source source, CommandSpec command, Request request) {
        if (!UNSHOWN.contains(command.name())) {
            String client = source == Source.SCRIPT
                    ? "lua"
                    : session.remoteClient() != null
                            ? session.context().peer().get()
                            : Subcommands.clientOf(session).login().peer();
            monitors.show(Instant.now(), session, client, command, request);
        }
    }
}
