package io.dotkv.replication.region;

import com.google.common.collect.Iterables;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.command.CommandRequests;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the region of their database, and knows which databases have commands under way.
 *
 * <p>A command is counted before it reads the settings. So a database that is closed in the settings, and whose count
 * is 0 afterwards, stays idle. Nothing is counted in a cluster without regions.
 *
 * <p>{@link #viewed} and {@link #tick} on the scheduler of the layer, and all else on any thread.
 */
public final class DatabaseRouter {

    /** A blocking pop removes its element with a further command, just after its reply. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RequestPorts requests;
    private final ReplicationPorts ports;
    private final CommandRequests own;
    private final Homes homes;
    private final HeldCommands held;
    private final AtomicIntegerArray running = new AtomicIntegerArray(DatabaseKeys.COUNT);
    private final AtomicLongArray endedNanos = new AtomicLongArray(DatabaseKeys.COUNT);
    private final SortedMap<String, GuestRoute> guests = new ConcurrentSkipListMap<>();

    /** Null in a cluster without regions. */
    private volatile @Nullable Topology regional;

    /** Takes the commands and the homes of the own region. */
    public DatabaseRouter(RequestPorts requests, ReplicationPorts ports, CommandRequests own, Homes homes) {
        this.requests = requests;
        this.ports = ports;
        this.own = own;
        this.homes = homes;
        this.held = new HeldCommands(requests);
    }

    /** Takes a topology before any command uses it. */
    public void viewed(Topology newest) {
        if (!newest.hasRegions() || newest.equals(regional)) {
            return;
        }
        guests.remove(newest.region());
        guests.values().forEach(guest -> guest.viewed(newest));
        for (DatabaseRegion each : newest.agreement().settings().regions().values()) {
            for (String region : List.of(each.region(), each.wanted())) {
                if (!region.isEmpty() && !region.equals(newest.region())) {
                    guests.computeIfAbsent(region, _ -> new GuestRoute(newest, region, requests, ports));
                }
            }
        }
        regional = newest;
    }

    /** Is called after each view, and several times a second. */
    public void tick() {
        Topology current = regional;
        if (current == null) {
            return;
        }
        held.look(operation -> isOpen(current, databaseOf(operation)), this::run);
        if (!current.agreement().settings().databasesOf(current.region()).isEmpty()) {
            // Guests replace no home, so this region has to notice a failed one even if it has no clients.
            for (int partition = 0; partition < current.partitioning().partitions(); partition++) {
                homes.follow(current, new PartitionId(partition));
            }
        }
    }

    static int databaseOf(RunCommands operation) {
        return DatabaseKeys.databaseOf(operation.requests().getFirst().key());
    }

    /** A node with an empty data folder begins with the first state of the cluster, whose settings may be outdated. */
    private static boolean isOpen(Topology topology, int database) {
        ClusterState state = topology.agreement().state();
        return state.settings().revision() == 0
                ? Iterables.any(state.members(), member -> member.boot() > 0)
                : state.settings().value().region(database).handover() == null;
    }

    /** Whether two databases are open in the same region, so that one program can use both. */
    public boolean shareRegion(int first, int second) {
        Topology current = regional;
        return current == null || shareRegion(current, first, second);
    }

    private static boolean shareRegion(Topology topology, int first, int second) {
        String region = topology.agreement().settings().region(first).region();
        return isOpen(topology, first)
                && isOpen(topology, second)
                && region.equals(topology.agreement().settings().region(second).region());
    }

    boolean isIdle(int database) {
        return running.get(database) == 0
                && (endedNanos.get(database) == 0
                        || ports.clock().monotonicNanos() - endedNanos.get(database) >= QUIET_NANOS);
    }

    public CompletionStage<Result<List<Result<Executed>>>> run(RunCommands operation) {
        if (regional == null || operation.requests().isEmpty()) {
            return own.run(operation);
        }
        ProgramEpochs program = operation.epochs();
        String begunIn = program == null ? null : program.region().name();
        if (begunIn != null) {
            return runIn(begunIn, operation);
        }
        int database = databaseOf(operation);
        // A program in two databases begins with one latch in each.
        int second = DatabaseKeys.databaseOf(operation.requests().getLast().key());
        if (program != null && second != database) {
            return beginInBoth(database, second, operation, program);
        }
        running.incrementAndGet(database);
        Runnable leave = () -> leave(database);
        Topology current = Objects.requireNonNull(regional);
        if (!isOpen(current, database) && !(program == null && operation.isFollowUp())) {
            running.decrementAndGet(database);
            return held.hold(operation);
        }
        String region = current.agreement().settings().region(database).region();
        if (program != null && program.region().begin(region, leave)) {
            return runIn(region, operation);
        }
        CompletionStage<Result<List<Result<Executed>>>> result = runIn(region, operation);
        var _ = result.whenComplete((_, _) -> leave.run());
        return result;
    }

    private void leave(int database) {
        endedNanos.set(database, ports.clock().monotonicNanos());
        running.decrementAndGet(database);
    }

    private CompletionStage<Result<List<Result<Executed>>>> beginInBoth(
            int first, int second, RunCommands operation, ProgramEpochs program) {
        List<Integer> both = List.of(first, second);
        both.forEach(running::incrementAndGet);
        Topology current = Objects.requireNonNull(regional);
        String region = current.agreement().settings().region(first).region();
        if (shareRegion(current, first, second) && program.region().begin(region, () -> both.forEach(this::leave))) {
            return runIn(region, operation);
        }
        both.forEach(running::decrementAndGet);
        return Result.refused(new Failure(
                Failure.Reason.TOO_FEW_REPLICAS,
                "The command was not done: database " + first + " or " + second + " is changing its region."));
    }

    private CompletionStage<Result<List<Result<Executed>>>> runIn(String region, RunCommands operation) {
        GuestRoute guest = guests.get(region);
        if (!region.isEmpty() && !operation.level().isLocalWithRegions()) {
            return Result.refused(new Failure(
                    Failure.Reason.LEVEL_IMPOSSIBLE,
                    belongs(operation, region) + ", and the level " + operation.level()
                            + " spans regions. Use the default level."));
        } else if (guest == null) {
            return own.run(operation);
        }
        Topology there = guest.topology();
        return there.isCutOffFrom(
                        there.partitionOf(operation.requests().getFirst().key()))
                ? Result.refused(new Failure(
                        Failure.Reason.TOO_FEW_REPLICAS,
                        belongs(operation, region) + ", which this node cannot reach."))
                : guest.commands().run(operation);
    }

    private static String belongs(RunCommands operation, String region) {
        return "The command was not done: database " + databaseOf(operation) + " belongs to the region " + region;
    }

    /** The coordinator for the region in which a program runs. */
    public CommandRequests commandsOf(ProgramEpochs program) {
        String region = program.region().name();
        GuestRoute guest = region == null ? null : guests.get(region);
        return guest == null ? own : guest.commands();
    }

    /** The ports with which a command lists the keys of a database. */
    public RequestPorts portsOf(int database, RequestPorts usual) {
        GuestRoute guest = guestOf(database, DatabaseRegion::region);
        return guest == null ? usual : usual.under(guest::topology);
    }

    /**
     * The topology in which a new program of a database will run, if that is in another region; otherwise null. During
     * a handover, the program waits and then runs in the next region.
     */
    public @Nullable Topology farTopologyOf(int database) {
        GuestRoute guest = guestOf(database, DatabaseRegion::wanted);
        return guest == null ? null : guest.topology();
    }

    /** The coordinator for the region in which a new program of a database will run. */
    public CommandRequests commandsOf(int database) {
        GuestRoute guest = guestOf(database, DatabaseRegion::wanted);
        return guest == null ? own : guest.commands();
    }

    private @Nullable GuestRoute guestOf(int database, Function<DatabaseRegion, String> choice) {
        Topology current = regional;
        return current == null
                ? null
                : guests.get(choice.apply(current.agreement().settings().region(database)));
    }
}
