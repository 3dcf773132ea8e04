package io.dotkv.simulation.takeover;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Judges what clients see. Each attempt of a command at a home is a <i>run</i>, which reads its keys and adds its
 * number to each. So the value of a key is a set of runs, and tells on which values each of them was computed.
 *
 * <p>A reply shows that some runs have taken effect, and that the earlier ones which it lacks never may. If no run is
 * found to be both, the order of the numbers is a linearization in which no write is lost, late or partial.
 */
final class Ledger {
    private final List<Run> runs = new ArrayList<>();
    private final Map<Integer, Integer> runByCommand = new HashMap<>();
    private final BitSet effective = new BitSet();
    private final BitSet missed = new BitSet();
    private final BitSet acknowledged = new BitSet();

    /** A key. Each partition has two. */
    record Cell(PartitionId partition, int index) {
        Key keyUnder(Partitioning partitioning) {
            return IntStream.iterate(0, number -> number + 1)
                    .mapToObj(number -> Key.of(index + "/" + number))
                    .filter(key -> partitioning.partitionOf(key).equals(partition))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** @param clocks the events of each key's partition */
    record Sight(List<Cell> cells, List<DotSet> clocks) {}

    /** @param dot has the number of the run as its counter, in each partition */
    record Run(int command, Dot dot, Sight saw) {
        int number() {
            return (int) dot.counter();
        }
    }

    /** The number of the last run. */
    int last() {
        return runs.size();
    }

    Run run(int number) {
        return runs.get(number - 1);
    }

    Run ran(int command, Actor home, Sight saw) {
        runs.add(new Run(command, new Dot(home, last() + 1), saw));
        return runs.getLast();
    }

    void answered(Run run) {
        acknowledged.set(run.number());
        tookEffect(run);
    }

    /** @param before the last run when the read began */
    void read(Sight sight, int before) {
        int horizon = before;
        for (Run run : runs.reversed()) {
            for (int at = 0; at < sight.cells.size(); at++) {
                if (run.saw.cells.contains(sight.cells.get(at))
                        && sight.clocks.get(at).contains(run.dot)) {
                    horizon = Math.max(horizon, run.number());
                    answered(run);
                }
            }
            for (int at = 0; run.number() <= horizon && at < sight.cells.size(); at++) {
                if (run.saw.cells.contains(sight.cells.get(at))
                        && !sight.clocks.get(at).contains(run.dot)) {
                    isVoid(run, "is missing in a reply");
                }
            }
        }
    }

    BitSet acknowledged() {
        return (BitSet) acknowledged.clone();
    }

    /** A get without a home has seen these events. It may miss only what no reply had shown when it began. */
    void got(Cell cell, DotSet clock, BitSet required) {
        for (Run run : runs) {
            if (run.saw.cells.contains(cell) && clock.contains(run.dot)) {
                tookEffect(run);
            } else if (run.saw.cells.contains(cell) && required.get(run.number())) {
                isVoid(run, "is missing in a get");
            }
        }
    }

    /** The client was told that no attempt of the command so far has changed anything. */
    void refused(int command) {
        runs.stream().filter(run -> run.command == command).forEach(run -> isVoid(run, "was reported as not applied"));
    }

    void isVoid(Run run, String why) {
        if (effective.get(run.number())) {
            throw new AssertionError("run " + run.number() + " has taken effect, and " + why);
        }
        missed.set(run.number());
    }

    private void tookEffect(Run run) {
        if (missed.get(run.number())) {
            throw new AssertionError("run " + run.number() + " takes effect late, or in part");
        } else if (!effective.get(run.number())) {
            effective.set(run.number());
            if (runByCommand.put(run.command, run.number()) != null) {
                throw new AssertionError("run " + run.number() + " repeats a command");
            }
            read(run.saw, run.number() - 1);
        }
    }
}
