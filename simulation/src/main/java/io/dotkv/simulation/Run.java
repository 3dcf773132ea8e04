package io.dotkv.simulation;

import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.Violation;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.workload.BurstClients;
import io.dotkv.simulation.workload.CacheClients;
import io.dotkv.simulation.workload.CheckedClients;
import io.dotkv.simulation.workload.ClientPlace;
import io.dotkv.simulation.workload.ClientPorts;
import io.dotkv.simulation.workload.DatabaseClients;
import io.dotkv.simulation.workload.DeletingClient;
import io.dotkv.simulation.workload.ExpiryClient;
import io.dotkv.simulation.workload.FeedConsumer;
import io.dotkv.simulation.workload.JobClients;
import io.dotkv.simulation.workload.LocalRedisClients;
import io.dotkv.simulation.workload.OrderClients;
import io.dotkv.simulation.workload.RedisClients;
import io.dotkv.simulation.workload.RegionalClients;
import io.dotkv.simulation.workload.RuleClients;
import io.dotkv.simulation.workload.StrictClients;
import io.dotkv.simulation.workload.TicketClients;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One run of a cluster, from its first start until it is idle. Clients send requests during faults. Then the faults
 * end, and all invariants are checked. All of it follows from one number.
 */
public final class Run {
    private static final long FORMING_NANOS = 60 * World.SECOND;
    private static final long LAST_REQUESTS_NANOS = 20 * World.SECOND;
    private static final int MOST_MOVING_SECONDS = 30;

    private final long seed;
    private final RunProfile shape;
    private final World world;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<CheckedClients> others;
    private final AtomicLong tasks;
    private final WorldDriver driver;

    private Run(long seed, RunOptions options, AtomicLong tasks) {
        this.seed = seed;
        this.tasks = tasks;
        RandomSource random = new SeededRandom(seed);
        this.shape = RunProfile.draw(random.fork(), options);
        this.world = new World(seed, random, shape, options);
        this.driver = new WorldDriver(world, tasks);
        for (int number = 1; number <= shape.clients(); number++) {
            clients.add(new SimulatedClient("c" + number, world));
        }
        this.others = new ArrayList<>(clientsOf(options));
        // A change of the layout makes local requests wait for other regions.
        if (options.rules() && !shape.regions().isCalmInside()) {
            others.add(new RuleClients(clientPorts()));
        }
    }

    private List<CheckedClients> clientsOf(RunOptions options) {
        return switch (options.workload()) {
            case BASIC -> DeletingClient.takesPart(seed) ? List.of(new DeletingClient(clientPorts())) : List.of();
            case STRICT -> List.of(new StrictClients(clientPorts()), new BurstClients(clientPorts()));
            case REDIS ->
                shape.regions().isCalmInside()
                        ? List.of(new RedisClients(clientPorts()), new LocalRedisClients(clientPorts()))
                        : List.of(new RedisClients(clientPorts()));
            case DATABASES -> List.of(new DatabaseClients(clientPorts()), new CacheClients(clientPorts()));
            case JOBS ->
                List.of(new JobClients(
                        clientPorts(),
                        shape.losses() > 0,
                        shape.regions().loss().isPresent()));
            case TICKETS -> List.of(new TicketClients(clientPorts()));
            case ORDER ->
                List.of(new OrderClients(
                        clientPorts(),
                        options.regions()
                                || shape.nodes() == shape.replicas()
                                || world.firstRules().of(0) != PartitionRule.KEY));
            case REGIONAL -> List.of(new RegionalClients(clientPorts()));
            case FEEDS ->
                List.of(
                        new ExpiryClient(clientPorts()),
                        consumer(FeedFilter.Mode.STATES),
                        consumer(FeedFilter.Mode.EVENTS),
                        consumer(FeedFilter.Mode.CAUSAL_EVENTS));
        };
    }

    private FeedConsumer consumer(FeedFilter.Mode mode) {
        return new FeedConsumer(
                clientPorts(), mode, shape.storage().replicas().history().partitionBytes() > 0, shape.replicas());
    }

    private ClientPorts clientPorts() {
        return new ClientPorts(
                world,
                clients.getFirst().endpoint(),
                world.nodes(),
                world.random().fork(),
                world.history(),
                world.invariants()::violated,
                place(),
                spillWrites());
    }

    /** The programs of half of the fresh seeds spill at once. Small seeds keep the default. */
    private int spillWrites() {
        int choice = seed < 1 << 20 ? 0 : (int) (seed / 7 % 4);
        return choice == 1 || choice == 2 ? choice : StagedWrites.MAX_ATOMIC_WRITES;
    }

    /** A region with one replica would lose its local writes with a disk, and so does one that is given up. */
    private ClientPlace place() {
        RegionProfile regions = shape.regions();
        List<String> local = regions.names().stream()
                .filter(region ->
                        shape.losses() == 0 || (regions.lastingNodesIn(region) > 1 && !regions.mayLose(region)))
                .toList();
        return new ClientPlace(
                world.nodes(),
                regions.holding().stream()
                        .filter(region -> !regions.mayLose(region))
                        .toList(),
                local,
                regions.isCalmInside() ? 2 * regions.delayNanos() : 0);
    }

    /** Runs a seed. */
    public static RunResult of(long seed, RunOptions options) {
        return of(seed, options, new AtomicLong());
    }

    /**
     * Runs a seed.
     *
     * @param tasks counts the tasks that have run, for whoever watches from another thread
     */
    public static RunResult of(long seed, RunOptions options, AtomicLong tasks) {
        return new Run(seed, options, tasks).run();
    }

    /** What is said of a run that somebody gave up because the event after so many tasks did not end. */
    public static RunResult givenUp(long seed, RunOptions options, long tasks, String how) {
        String shape = RunProfile.draw(new SeededRandom(seed).fork(), options).toString();
        return new RunResult(
                seed,
                shape,
                List.of(Violation.standsStill(how)),
                0,
                0,
                tasks,
                0,
                0,
                0,
                RunResult.Retried.NONE,
                Map.of());
    }

    private RunResult run() {
        try {
            world.trace().event("", shape.toString());
            begin();
            disturb();
            finishOthers(driver.rest());
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            world.defect("an event ended with " + e + " at " + e.getStackTrace()[0]);
        } finally {
            world.close();
        }
        return new RunResult(
                seed,
                shape.toString(),
                world.invariants().violations(),
                world.trace().hash(),
                world.trace().events(),
                tasks.get(),
                world.time().monotonicNanos(),
                clients.stream().mapToLong(SimulatedClient::acknowledged).sum(),
                clients.stream().mapToLong(SimulatedClient::answered).sum(),
                world.retries().count(world.history().doubled()),
                world.history().excuses().counts());
    }

    private void begin() {
        for (SimulatedNode node : world.founders()) {
            world.time().schedule(node::start, world.random().nextInt(2_000) * World.MILLI);
        }
        if (shape.calmStart()) {
            driver.until(() -> WorldDriver.haveSettled(world.founders()), FORMING_NANOS);
        }
        if (shape.regions().isCalmInside()) {
            // A node that is ready may still be opening its connections.
            driver.pass(2 * World.SECOND);
        }
        if (!shape.regions().isNone()) {
            new LagReader(world).begin();
        }
        clients.forEach(SimulatedClient::begin);
        others.forEach(CheckedClients::begin);
    }

    private void disturb() {
        if (!others.isEmpty() && others.getFirst() instanceof OrderClients ordered) {
            new SingleFaults(world, ordered).begin();
        } else {
            new Nemesis(world).begin();
        }
        Optional<RegionLossOperator> loss = shape.regions().loss().map(lost -> new RegionLossOperator(world, lost));
        loss.ifPresent(RegionLossOperator::begin);
        driver.pass(shape.faultNanos());
        world.calmDown();
        if (loss.isPresent() && !driver.until(loss.get()::isOver, 2 * FORMING_NANOS)) {
            world.defect("the survivors cannot give up the lost region");
        }
        workThroughMoves();
        clients.forEach(SimulatedClient::end);
        others.forEach(CheckedClients::end);
        driver.until(() -> clients.stream().allMatch(SimulatedClient::isIdle), LAST_REQUESTS_NANOS);
    }

    /** Clients go on until the partitions are where the members ask for them. */
    private void workThroughMoves() {
        for (int second = 0; second < MOST_MOVING_SECONDS; second++) {
            if (world.arePartitionsPlaced()) {
                return;
            }
            driver.pass(World.SECOND);
        }
    }

    private void finishOthers(FinalState rest) {
        CompletableFuture<?> all = CompletableFuture.allOf(
                others.stream().map(each -> each.finish(rest)).toArray(CompletableFuture<?>[]::new));
        if (!all.isDone() && !driver.until(all::isDone, 2 * FORMING_NANOS)) {
            world.invariants()
                    .violated(Violation.standsStill(
                            "strict keys or feeds do not answer although the cluster is at rest"));
        } else if (all.isDone()) {
            all.join();
        }
    }
}
