package io.dotkv.simulation;

import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedEngine;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The options of a run that its seed does not determine. A seed replays only under the options that it ran with.
 *
 * @param nodes how many nodes; drawn from the seed when empty
 * @param dataLoss whether disks may lose what they were told to keep: by a loss of power, by being lost, by coming back
 *     old
 * @param fittings what is put between the parts of each node
 * @param trace is told each line of the trace
 * @param regions whether the nodes are in regions, whose number and sizes the seed determines
 * @param rules whether the seed determines how each database is partitioned and the budget of the logs, and one
 *     database changes its rule. Each third seed then also has disks that read slowly
 */
public record RunOptions(
        OptionalInt nodes,
        boolean dataLoss,
        FaultHooks fittings,
        Optional<Consumer<String>> trace,
        Workload workload,
        SimulatedEngine engine,
        boolean regions,
        boolean rules) {
    /** Which clients there are besides those of plain values and data types. */
    public enum Workload {
        /** No others. */
        BASIC,
        /** Clients of strict keys. */
        STRICT,
        /** Consumers of each kind of feed, and keys that expire. All keys have a history. */
        FEEDS,
        /** Clients of the databases 0 and 1 of the Redis port. */
        REDIS,
        /** Clients of several available databases of the Redis port, with streams, eviction and fields that expire. */
        DATABASES,
        /** Producers, workers and reapers of job queues, with transactions, scripts and blocking moves. */
        JOBS,
        /** Programs whose clients work on the same keys in all regions at once. */
        REGIONAL,
        /** Redis clients that draw numbers and race for locks. */
        TICKETS,
        /** Redis clients whose commands must be linearizable, while one node at a time has a fault. */
        ORDER;

        boolean hasCommands() {
            return this != BASIC && this != STRICT && this != FEEDS;
        }
    }

    /** Everything drawn from the seed, with all faults of network, processes and clocks. */
    public static RunOptions defaults() {
        return new RunOptions(
                OptionalInt.empty(),
                false,
                FaultHooks.NONE,
                Optional.empty(),
                Workload.BASIC,
                SimulatedEngine.MODEL,
                false,
                false);
    }

    public RunOptions withNodes(int count) {
        return new RunOptions(OptionalInt.of(count), dataLoss, fittings, trace, workload, engine, regions, rules);
    }

    public RunOptions withDataLoss() {
        return new RunOptions(nodes, true, fittings, trace, workload, engine, regions, rules);
    }

    public RunOptions withRegions() {
        return new RunOptions(nodes, dataLoss, fittings, trace, workload, engine, true, rules);
    }

    public RunOptions withRules() {
        return new RunOptions(nodes, dataLoss, fittings, trace, workload, engine, regions, true);
    }

    public RunOptions withFittings(FaultHooks other) {
        return new RunOptions(nodes, dataLoss, other, trace, workload, engine, regions, rules);
    }

    public RunOptions withTrace(Consumer<String> reader) {
        return new RunOptions(nodes, dataLoss, fittings, Optional.of(reader), workload, engine, regions, rules);
    }

    public RunOptions with(Workload other) {
        return new RunOptions(nodes, dataLoss, fittings, trace, other, engine, regions, rules);
    }

    public RunOptions with(SimulatedEngine other) {
        return new RunOptions(nodes, dataLoss, fittings, trace, workload, other, regions, rules);
    }
}
