package io.dotkv.simulation;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.simulation.machine.NetworkProfile;
import io.dotkv.simulation.machine.SimulatedDisk;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Turns the profile of a run into one with regions. Such a run has more nodes, so it has fewer partitions and is
 * shorter. In a quarter of them nothing fails but the links.
 */
final class RegionalRuns {
    private static final long MILLI = World.MILLI;
    private static final NetworkProfile NEAR = new NetworkProfile(MILLI / 10, MILLI / 2, 0, 0, 0, 0, 0);
    private static final SimulatedDisk.DiskProfile FAST = new SimulatedDisk.DiskProfile(MILLI / 2, MILLI / 10, 20);
    private static final MemberChanges NO_CHANGES = new MemberChanges(0, false, Map.of());

    private RegionalRuns() {}

    /** The order in which the properties are drawn is part of a seed's meaning. */
    static RunProfile from(RunProfile plain, RandomSource random, RunOptions options) {
        boolean isCalm = random.nextInt(4) == 0;
        RegionProfile sites = sites(random, isCalm);
        Optional<RegionProfile.Loss> loss = isCalm ? Optional.empty() : loss(random, sites);
        Map<RegionFault, Long> faults = faults(plain, isCalm, options);
        Map<Fault, Long> inside = new TreeMap<>(isCalm ? Map.of() : plain.faults());
        if (loss.isPresent()) {
            // The loss of a region is all that the guarantees allow.
            inside.keySet().removeIf(Fault::losesData);
            faults.keySet().removeAll(List.of(RegionFault.RESTORED_DISK, RegionFault.COUNT));
        }
        RegionProfile regions = new RegionProfile(sites.sites(), sites.delayNanos(), faults, isCalm, loss);
        return new RunProfile(
                regions.nodes(false),
                Math.min(plain.partitions(), 1 + random.nextInt(2)),
                3,
                plain.keys(),
                Math.min(4, plain.clients() + 1),
                Math.max(plain.thinkNanos(), 50 * MILLI),
                (8 + random.nextInt(23)) * World.SECOND,
                isCalm || plain.calmStart(),
                isCalm ? NEAR : plain.weather(),
                inside,
                plain.maxDriftPpm(),
                isCalm ? FAST : plain.disk(),
                plain.storage(),
                plain.replication(),
                members(random, regions, options),
                plain.typedRequests(),
                isCalm ? LayoutChanges.NONE : LayoutChanges.draw(random, 0),
                regions);
    }

    private static RegionProfile sites(RandomSource random, boolean isCalm) {
        long delayNanos = (30 + random.nextInt(50)) * MILLI;
        Function<String, RegionProfile> of = counts -> RegionProfile.of(counts, delayNanos);
        return switch (random.nextInt(isCalm ? 9 : 12)) {
            case 0, 1 -> of.apply("eu=3,us=3");
            case 2, 3 -> of.apply("eu=3,us=3,ap=1");
            case 4 -> of.apply("eu=1,us=1,ap=1");
            case 5 -> of.apply("eu=2,us=2");
            case 6 -> of.apply("eu=3,us=2").withNodes("eu", 4);
            case 7 -> of.apply("eu=3").withNodes("us", 1);
            case 8 -> of.apply("eu=2,us=2,ap=2");
            case 9 -> of.apply("eu=3,us=3").with(new RegionProfile.Site("us", 1, 0, true));
            default -> of.apply("eu=3").with(new RegionProfile.Site("us", 2 + random.nextInt(2), 0, true));
        };
    }

    /** In some runs a region is given up, if it has replicas but no majority of them. */
    private static Optional<RegionProfile.Loss> loss(RandomSource random, RegionProfile sites) {
        String region = sites.names().get(random.nextInt(sites.names().size()));
        int replicas = sites.counts().of(region);
        boolean isPossible = replicas > 0 && 2 * replicas <= sites.counts().total() && sites.nodes(true) == 0;
        boolean isMutual = sites.names().size() == 2 && random.nextInt(3) == 0;
        return isPossible && random.nextInt(4) == 0
                ? Optional.of(new RegionProfile.Loss(region, isMutual))
                : Optional.empty();
    }

    private static Map<RegionFault, Long> faults(RunProfile plain, boolean isCalm, RunOptions options) {
        Map<RegionFault, Long> faults = new EnumMap<>(RegionFault.class);
        for (RegionFault fault : RegionFault.values()) {
            // Each fault draws from a source of its own, so that a further kind leaves the seeds their meaning.
            RandomSource own = new SeededRandom(plain.replication().pulls().intervalNanos()
                    + 31 * plain.thinkNanos()
                    + fault.name().hashCode());
            boolean comes = own.nextInt(5) < (fault == RegionFault.CUT_OFF || isCalm ? 3 : 2);
            boolean isPossible = switch (fault) {
                case CUT_OFF, CUT_LINK, SLOW_LINK, KILLED_REGION, DYING_RELAY, COUNT -> true;
                // Without a sync for each write, all copies of an acknowledged write could be gone.
                case POWER_LOSS -> plain.storage().shards().sync();
                case RESTORED_DISK -> options.dataLoss();
            };
            if (comes && isPossible && (fault.isOfLinks() || !isCalm)) {
                faults.put(fault, (3_000 + own.nextInt(15_000)) * MILLI);
            }
        }
        return faults;
    }

    /** Only a late node of a region that has enough others goes again. */
    private static MemberChanges members(RandomSource random, RegionProfile regions, RunOptions options) {
        int late = regions.nodes(true);
        Map<Fault, Long> departures = MemberChanges.draw(random, 3, options).departures();
        return late == 0 ? NO_CHANGES : new MemberChanges(late, false, late == 1 ? departures : Map.of());
    }
}
