package io.dotkv.simulation;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.ScrubSettings;
import io.dotkv.simulation.machine.NetworkProfile;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.shard.ShardSettings;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The properties of a run that its seed determines: the size of the cluster, the requests of clients, and the rates of
 * faults. Each run has some faults and not others, since a fault that is always there hides what happens without it.
 *
 * @param nodes how many nodes form the cluster
 * @param partitions of the key space
 * @param replicas of a partition
 * @param keys how many keys clients use
 * @param clients how many clients there are
 * @param thinkNanos how long a client waits between two requests, on average
 * @param faultNanos for how long faults come
 * @param calmStart whether the faults wait until the cluster has formed
 * @param faults the average time between two faults of a kind, for those that come
 * @param maxDriftPpm by how many millionths a clock runs too fast or slow at most
 * @param members who comes later, and who goes
 * @param typedRequests how many of 100 requests are about data types
 * @param layout the zones, and what an operator changes of the layout
 * @param regions the regions, and the faults of their links
 */
public record RunProfile(
        int nodes,
        int partitions,
        int replicas,
        int keys,
        int clients,
        long thinkNanos,
        long faultNanos,
        boolean calmStart,
        NetworkProfile weather,
        Map<Fault, Long> faults,
        int maxDriftPpm,
        SimulatedDisk.DiskProfile disk,
        StorageSettings storage,
        ReplicationSettings replication,
        MemberChanges members,
        int typedRequests,
        LayoutChanges layout,
        RegionProfile regions) {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    /** The order in which the properties are drawn is part of a seed's meaning. */
    static RunProfile draw(RandomSource random, RunOptions options) {
        int nodes = options.nodes().orElse(3 + random.nextInt(5));
        int partitions = 1 << random.nextInt(4);
        int replicas = replicas(random, nodes);
        int keys = 1 + random.nextInt(random.nextInt(2) == 0 ? 3 : 20);
        int clients = 1 + random.nextInt(6);
        long thinkNanos = between(random, 5, 200) * MILLI;
        long faultNanos = between(random, 5, 40) * SECOND;
        boolean calmStart = random.nextInt(3) > 0;
        NetworkProfile weather = weather(random);
        Map<Fault, Long> faults = faults(random, options);
        int maxDriftPpm = sometimes(random, 500);
        SimulatedDisk.DiskProfile disk = new SimulatedDisk.DiskProfile(
                between(random, 1, 50) * MILLI / 10, between(random, 1, 20) * MILLI / 10, random.nextInt(60));
        StorageSettings storage = storage(random, options, options.rules() ? logBudget(thinkNanos + faultNanos) : 0);
        ReplicationSettings replication = replication(random);
        MemberChanges members = MemberChanges.draw(random, nodes, options);
        int typedRequests = random.nextInt(3) == 0 ? 0 : 20 + random.nextInt(60);
        LayoutChanges layout = LayoutChanges.NONE;
        if (nodes == 1 || (options.nodes().isEmpty() && random.nextInt(16) == 0)) {
            // A cluster of one, of which nobody else has what it loses.
            nodes = 1;
            replicas = 1;
            faults.keySet().removeIf(Fault::losesData);
            members = new MemberChanges(0, false, Map.of());
        } else {
            nodes += options.nodes().isEmpty() && random.nextInt(10) == 0 ? 3 : 0;
            layout = LayoutChanges.draw(random, replicas);
        }
        RunProfile drawn = new RunProfile(
                nodes,
                partitions,
                replicas,
                keys,
                clients,
                thinkNanos,
                faultNanos,
                calmStart,
                weather,
                faults,
                maxDriftPpm,
                disk,
                storage,
                replication,
                members,
                typedRequests,
                layout,
                RegionProfile.NONE);
        if (options.workload() == RunOptions.Workload.ORDER) {
            return SingleFaults.profileFrom(drawn, random, options);
        }
        return options.regions() ? RegionalRuns.from(drawn, random, options) : drawn;
    }

    /** How many replicas may lose what they have, or go with it, before the others have it. */
    int losses() {
        return members.mayLoseData() || losesDisks() || regions.loss().isPresent() ? 1 : 0;
    }

    /** Whether disks may lose what they were told to keep. */
    boolean losesDisks() {
        return faults.keySet().stream().anyMatch(Fault::losesData)
                || regions.faults().containsKey(RegionFault.RESTORED_DISK);
    }

    private static int replicas(RandomSource random, int nodes) {
        return switch (random.nextInt(6)) {
            case 0 -> Math.min(nodes, 5);
            case 1 -> 2;
            default -> 3;
        };
    }

    private static NetworkProfile weather(RandomSource random) {
        return new NetworkProfile(
                between(random, 1, 10) * MILLI / 10,
                between(random, 1, 100) * MILLI / 10,
                sometimes(random, 50_000),
                between(random, 20, 3_000) * MILLI,
                sometimes(random, 150_000),
                sometimes(random, 50_000),
                sometimes(random, 10_000));
    }

    private static int sometimes(RandomSource random, int most) {
        return random.nextInt(2) == 0 ? 0 : random.nextInt(most);
    }

    private static Map<Fault, Long> faults(RandomSource random, RunOptions options) {
        Map<Fault, Long> faults = new EnumMap<>(Fault.class);
        long digits = 0;
        for (Fault fault : Fault.values()) {
            if (fault.takesMembersOut()) {
                continue;
            }
            // From the digits that were drawn for the others: a seed keeps its meaning.
            boolean needsFiles = fault == Fault.LOST_JOURNAL_TAIL;
            RandomSource source = fault.compareTo(Fault.OLD_DISK) > 0 ? new SeededRandom(digits) : random;
            boolean comes = source.nextInt(5) < (fault.handsOverAnAddress() ? 1 : 2);
            long eachNanos = between(source, 800, 15_000) * MILLI;
            digits = 31 * digits + eachNanos;
            boolean isPossible = (!needsFiles || options.engine() != SimulatedEngine.MODEL)
                    && (fault != Fault.PARTIAL_CUT || options.workload().hasCommands());
            if (comes && isPossible && (options.dataLoss() || !fault.losesData())) {
                faults.put(fault, eachNanos);
            }
        }
        return faults;
    }

    /**
     * None, or so few events that short logs compete for them. From digits that were drawn: a seed keeps its faults.
     */
    private static long logBudget(long digits) {
        RandomSource random = new SeededRandom(digits);
        return random.nextInt(4) == 0 ? 0 : 16L << random.nextInt(8);
    }

    private static StorageSettings storage(RandomSource random, RunOptions options, long logBudget) {
        boolean periodic = options.dataLoss() && random.nextInt(3) == 0;
        int shards = 1 + random.nextInt(3);
        KeyLimits limits = KeyLimits.DEFAULT.withSiblings(random.nextInt(4) == 0 ? 5 : 100);
        long logRetention = random.nextInt(2) == 0 ? between(random, 1, 50) : 16_384;
        // Pipelines and jobs make tens of thousands of writes. With a message for each, a copy would outlast the run.
        boolean hasManyRows = options.workload() == RunOptions.Workload.DATABASES
                || options.workload() == RunOptions.Workload.JOBS
                || options.workload() == RunOptions.Workload.TICKETS
                || options.workload() == RunOptions.Workload.ORDER;
        int smallPullBytes = hasManyRows ? 1 << 10 : 1;
        return new StorageSettings(
                new StorageSettings.Threads(shards, 4),
                new ShardSettings(!periodic, 256, 1 << 20, Duration.ofMinutes(1)),
                // Short logs make full answers, and with one row in a message these are interrupted.

                new ReplicaSettings(
                        limits,
                        logRetention,
                        logRetention < 40 ? smallPullBytes : 64 << 10,
                        options.workload() == RunOptions.Workload.FEEDS
                                ? history(shards == 3 ? 2_000 : 0)
                                : Retention.NONE,
                        // So little that summaries and hot rows are forgotten.
                        4 << 10,
                        32 << 10,
                        logBudget,
                        ReplicaSettings.LATCH_BUDGET),
                Duration.ofSeconds(1),
                1 << 20);
    }

    private static Retention history(long partitionBytes) {
        return new Retention(
                new TreeMap<>(Map.of(Bytes.EMPTY, Duration.ofDays(7).toMillis())), partitionBytes);
    }

    private static ReplicationSettings replication(RandomSource random) {
        ReplicationSettings defaults = ReplicationSettings.DEFAULTS;
        long pullNanos = between(random, 1_000, 10_000) * MILLI;
        ReplicationSettings.Pulls pulls = new ReplicationSettings.Pulls(
                pullNanos,
                defaults.pulls().catchUpIntervalNanos(),
                between(random, 5, 60) * SECOND,
                defaults.pulls().max());
        return defaults.with(pulls)
                .with(new ScrubSettings(4 * pullNanos, 1 << 20))
                // Other digits of the same number: a seed keeps its meaning.
                .with(new ReplicationSettings.Moves(pullNanos % (3 * SECOND), true, 0));
    }

    private static long between(RandomSource random, int least, int most) {
        return least + (long) random.nextInt(most - least + 1);
    }

    /** In words. */
    @Override
    public String toString() {
        return nodes + " nodes, " + partitions + " partitions of " + replicas + " replicas, " + keys + " keys, "
                + clients
                + " clients"
                + (typedRequests == 0 ? "" : " with " + typedRequests + " % requests about data types")
                + ", " + storage.durability() + ", a log of "
                + storage.replicas().logRetention()
                + (storage.replicas().logBudget() == 0
                        ? ""
                        : " with a budget of " + storage.replicas().logBudget()) + ", " + weather
                + ", clocks " + maxDriftPpm + " ppm off at most, faults for " + faultNanos / SECOND + " s "
                + (calmStart ? "once formed" : "from the start") + ": " + faults
                + (members.isNone() ? "" : ", and " + members) + ", " + layout
                + (storage.replicas().history().partitionBytes() > 0 ? ", a history of limited size" : "")
                + (regions.isNone() ? "" : "; " + regions);
    }
}
