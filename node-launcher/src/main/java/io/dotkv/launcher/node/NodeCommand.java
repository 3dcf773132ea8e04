package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.discovery.NameCache;
import io.dotkv.kernel.NodeId;
import io.dotkv.kubernetes.PodName;
import io.dotkv.kubernetes.PodStart;
import io.dotkv.kubernetes.PodSupervisor;
import io.dotkv.net.HostPort;
import io.dotkv.replication.api.ScrubSettings;
import io.dotkv.server.WireCompression;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.identity.FileIdentityStore;
import io.dotkv.storage.local.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code dotkv node}: runs layers of one node until it is told to stop. */
@Command(
        name = "node",
        resourceBundle = "io.dotkv.launcher.node.EngineChoices",
        description = {
            "Runs a node with all layers, or some of them.",
            "Without options it is a single-node database that listens on localhost:3001 and stores its "
                    + "data in ./dotkv-data."
        },
        footer = {
            "",
            "Every option can come from the environment (--data from DOTKV_DATA) and from a file of options, one to a",
            "line: dotkv node @FILE. The command line takes precedence over the environment; the last occurrence wins,",
            "but lists add up."
        })
public final class NodeCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);
    private static final int MIB = 1 << 20;
    private static final int MAX_SIBLINGS = 10_000;
    private static final int MAX_VALUE_BYTES = 16 * MIB;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Node name, unique in the cluster, never reused. Default: the name stored in --data, "
                    + "that in --certs, or n<port>.")
    private @Nullable String name;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:3001",
            converter = HostPortConverter.class,
            description = "Listen address of all layers: a host name, an IP address, or *, 0.0.0.0 or [::] for "
                    + "all interfaces. Default: ${DEFAULT-VALUE}.")
    private HostPort listen = new HostPort("localhost", 3001);

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.Reachable.class,
            description = "Address under which other nodes reach this node. Default: the listen address.")
    private @Nullable HostPort advertise;

    @Option(names = "--data", paramLabel = "FOLDER", description = "Data folder. Default: ./${DEFAULT-VALUE}.")
    private Path data = Path.of("dotkv-data");

    @Mixin
    private SeedOptions seeds = new SeedOptions();

    @Mixin
    private LayerOptions layers = new LayerOptions();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Mixin
    private LayoutOptions layout = new LayoutOptions();

    @Mixin
    private KubernetesOptions kubernetes = new KubernetesOptions();

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            completionCandidates = EngineChoices.class,
            description = "Storage engine: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.${bundle:caveats}")
    private String engine = EngineProvider.DEFAULT;

    @Option(
            names = "--durability",
            paramLabel = "WHEN",
            defaultValue = "sync",
            description = "When a write is acknowledged: sync, after it is on disk; periodic, before that, so "
                    + "that a power loss may lose the last second. Default: ${DEFAULT-VALUE}.")
    private StorageSettings.Durability durability = StorageSettings.Durability.SYNC;

    @Option(
            names = "--compression",
            paramLabel = "METHOD",
            defaultValue = "lz4",
            description = "Compression of data on disk: none, lz4, zstd. Default: ${DEFAULT-VALUE}.")
    private EngineSettings.Compression compression = EngineSettings.Compression.LZ4;

    @Option(
            names = "--wire-compression",
            paramLabel = "METHOD",
            defaultValue = "none",
            description = "Compression of messages to other nodes: ${COMPLETION-CANDIDATES}. Costs CPU; useful "
                    + "on slow networks. Default: ${DEFAULT-VALUE}.")
    private WireCompression wireCompression = WireCompression.NONE;

    @Mixin
    private MemoryOptions memory = new MemoryOptions();

    @Mixin
    private CoresOption processors = new CoresOption();

    @Option(
            names = "--accept-copy",
            fallbackValue = "true",
            description = "Accept a copied data folder as current: it was copied while the node was stopped, "
                    + "and nothing newer exists. For one start. Otherwise a copy catches up from the other "
                    + "nodes before it votes.")
    private boolean acceptCopy;

    @Option(
            names = "--max-value-bytes",
            paramLabel = "BYTES",
            defaultValue = "1048576",
            description = "Maximum value size in bytes, up to 16777216. Default: ${DEFAULT-VALUE}.")
    private int maxValueBytes = MIB;

    @Option(
            names = "--max-siblings",
            paramLabel = "COUNT",
            defaultValue = "100",
            description = "Maximum number of siblings per key, up to 10000; a put that would add another is "
                    + "refused. Default: ${DEFAULT-VALUE}.")
    private int maxSiblings = 100;

    @Mixin
    private RetainOption retain = new RetainOption();

    @Mixin
    private RedisOptions redis = new RedisOptions();

    @Mixin
    private HttpOptions http = new HttpOptions();

    @Mixin
    private MetricsOptions metrics = new MetricsOptions();

    @Option(
            names = "--default-deadline-ms",
            paramLabel = "MS",
            description = "Deadline of requests that have none. Default: ${DEFAULT-VALUE}.")
    private int defaultDeadlineMillis = 5000;

    @Option(
            names = "--max-deadline-ms",
            paramLabel = "MS",
            description = "Maximum deadline of a request. Default: ${DEFAULT-VALUE}.")
    private int maxDeadlineMillis = 60_000;

    @Option(
            names = "--sloppy",
            fallbackValue = "true",
            description = "Treat writes as sloppy that do not say whether they are: other nodes may keep them for "
                    + "replicas that cannot be reached. The same on every node.")
    private boolean sloppy;

    @Mixin
    private LiveOptions live = new LiveOptions();

    @Option(
            names = "--scrub-period-hours",
            paramLabel = "HOURS",
            defaultValue = "168",
            description = "Period of the background scrub of each partition, in hours; 0 disables it. Default: "
                    + "${DEFAULT-VALUE}.")
    private int scrubPeriodHours = 168;

    @Option(
            names = "--scrub-kib-per-second",
            paramLabel = "KIB",
            description = "Read limit of the background scrub, in KiB per second. Default: ${DEFAULT-VALUE}.")
    private int scrubKibPerSecond = 4096;

    @Option(names = "--parent-pid", paramLabel = "PID", description = "Stop when this process ends.")
    private @Nullable Long parentPid;

    @Mixin
    private DemoOption demo = new DemoOption();

    @Option(
            names = "--check",
            fallbackValue = "true",
            description = "Validate the options, the files that they name and the data folder, and end: with 0 if "
                    + "they are valid, else with 2. Changes nothing, and works beside the running node.")
    private boolean isCheck;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isCheck) {
            command.commandLine().getOut().println(NodeCheck.report(settings()));
            return 0;
        }
        NameCache.shorten();
        NodeSettings settings = settings();
        Optional<PodName> pod = kubernetes.pod(settings);
        return pod.isPresent() ? runAs(pod.get(), settings) : Node.run(settings, Optional.empty());
    }

    private int runAs(PodName pod, NodeSettings settings) throws IOException, InterruptedException {
        settings.live().logs().format().install(settings.name().name());
        PodStart start = KubernetesOptions.startOf(pod, settings);
        start.await(settings.joining().expect());
        kubernetes.zoneOf(pod, start).ifPresent(layout::setZone);
        PodSupervisor supervisor = start.supervisor();
        int exitCode = Node.run(settings(), Optional.of(supervisor));
        supervisor.clearVolume();
        return exitCode;
    }

    /** The settings that the options make, or a usage error. */
    NodeSettings settings() {
        return settings(false);
    }

    /** @param isEmbedded whether the log and the heap are those of another program */
    NodeSettings settings(boolean isEmbedded) {
        if (command.defaultValueProvider() instanceof EnvironmentDefaults environment) {
            security.useVariables(environment);
        }
        Set<Service> running = layers.running();
        boolean member = running.contains(Service.CLUSTER);
        NodeSettings.Joining joining = seeds.settings(member);
        refuse(
                !member
                        && layers.remote().cluster().isEmpty()
                        && security.nodeName().isPresent(),
                "--certs needs --cluster in a process without the cluster layer, which has the users and the revoked certificates");
        refuse(maxValueBytes < 1 || maxValueBytes > MAX_VALUE_BYTES, "--max-value-bytes takes 1 to " + MAX_VALUE_BYTES);
        refuse(maxSiblings < 1 || maxSiblings > MAX_SIBLINGS, "--max-siblings takes 1 to " + MAX_SIBLINGS);
        refuse(
                scrubPeriodHours < 0 || scrubPeriodHours > 100_000 || scrubKibPerSecond < 1,
                "--scrub-period-hours takes 0 to 100000, and --scrub-kib-per-second 1 or more");
        refuse(
                defaultDeadlineMillis < 1 || maxDeadlineMillis < defaultDeadlineMillis,
                "--default-deadline-ms takes 1 up to --max-deadline-ms");
        NodeSettings settings = new NodeSettings(
                running,
                nodeName(),
                listen,
                advertised(),
                data,
                joining,
                layers.remote(),
                layout.choice(running, redis.hasPort()),
                new NodeSettings.StorageChoice(
                        EngineChoices.named(engine),
                        durability,
                        compression,
                        acceptCopy,
                        maxSiblings,
                        retain.retention(),
                        retain.catchUpWrites()),
                new NodeSettings.RequestLimits(
                        maxValueBytes,
                        Duration.ofMillis(defaultDeadlineMillis),
                        Duration.ofMillis(maxDeadlineMillis),
                        sloppy),
                live.settings(!isEmbedded),
                wireCompression,
                new ScrubSettings(Duration.ofHours(scrubPeriodHours).toNanos(), scrubKibPerSecond * 1024L),
                metrics.settings(running.contains(Service.REPLICATION)),
                memory.plan(maxValueBytes, !EngineChoices.named(engine).isDurable(), isEmbedded),
                processors.cores(),
                security.settings(nodeName().name(), listen),
                http.hosts(),
                redis.settings(running.contains(Service.REPLICATION), security),
                redis.keyspaceEvents(),
                parentPid == null ? OptionalLong.empty() : OptionalLong.of(parentPid),
                demo.file());
        kubernetes.check(settings);
        demo.check(settings);
        return settings;
    }

    private NodeId nodeName() {
        Optional<String> owner = ownerOfData();
        String chosen = name == null ? owner.or(security::nodeName).orElse("n" + listen.port()) : name;
        owner.ifPresent(node -> refuse(
                !node.equals(chosen),
                "this storage belongs to node " + node + " and was assigned to node " + chosen
                        + "; omit --name, or give each node its own --data folder"));
        try {
            return new NodeId(chosen);
        } catch (IllegalArgumentException e) {
            throw new UsageException("--name: " + e.getMessage());
        }
    }

    /**
     * The node whose data is in the folder: it keeps its name when it listens elsewhere. A storage whose cluster layer
     * runs elsewhere works for a node of another name than its own process, and is told so by that layer.
     */
    private Optional<String> ownerOfData() {
        boolean isWholeMember =
                layers.running().contains(Service.STORAGE) && layers.running().contains(Service.CLUSTER);
        if (!isWholeMember || !EngineChoices.named(engine).isDurable()) {
            return Optional.empty();
        }
        try {
            return new FileIdentityStore(NodeSettings.identityIn(data), false)
                    .load()
                    .map(identity -> identity.owner().node());
        } catch (EngineException unreadable) {
            LOG.debug("the owner of the data is checked again when the storage starts", unreadable);
            return Optional.empty();
        }
    }

    private HostPort advertised() {
        if (advertise != null) {
            return advertise;
        }
        refuse(
                listen.isWildcard() && seeds.hasSeeds(),
                "--listen " + listen + " needs --advertise, the address under which other nodes reach this node");
        refuse(
                listen.port() == 0 && seeds.hasSeeds(),
                "--listen " + listen + " lets the system choose a port that other nodes cannot know; choose a port");
        return listen.isWildcard() ? new HostPort("localhost", listen.port()) : listen;
    }
}
