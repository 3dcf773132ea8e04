package io.dotkv.cluster.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorChange;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.States;
import io.dotkv.cluster.membership.Now;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The registers of two regions, whose operators give each other up at any time, while messages are lost and overtake
 * each other, the link comes and goes, and processes crash.
 */
class RegionSplitTest {
    private static final long MILLI = 1_000_000;
    private static final int RUNS = 60;
    private static final ClusterState FIRST = States.withRegions("eu=3,us=3", "eu=3,us=3");

    private static final class Run {
        private final RandomSource random;
        private final boolean skipsASurvivor;
        private final List<LocalRegister> nodes = new ArrayList<>();
        private final List<Runnable> underWay = new ArrayList<>();
        private final List<ClusterState> chosen = new ArrayList<>();
        private boolean isCut;
        private long nanos;
        private long ids;

        /** @param skipsASurvivor plants a fault: eu3 is not asked by its own region, and counts as if it agreed */
        Run(long seed, boolean skipsASurvivor) {
            this.random = new SeededRandom(seed);
            this.skipsASurvivor = skipsASurvivor;
            FIRST.members()
                    .forEach(member ->
                            nodes.add(started(Accepted.first(FIRST), AcceptorRecord.empty(member.asAcceptor()))));
        }

        private LocalRegister started(Accepted known, AcceptorRecord record) {
            return new LocalRegister(Optional.of(known), record, random.nextLong(), random.fork());
        }

        private Now now() {
            return new Now(nanos, 0);
        }

        /** The sets of regions that the chosen values have given up. */
        Set<Set<String>> run() {
            for (int step = 0; step < 1_500; step++) {
                step(random.nextInt(6));
            }
            return chosen.stream()
                    .<Set<String>>map(state -> state.regions().givenUp())
                    .collect(Collectors.toSet());
        }

        private void step(int at) {
            LocalRegister node = nodes.get(at);
            int choice = random.nextInt(400);
            if (choice < 2) {
                submit(at, new RegionChange.GiveUp(at < 3 ? "us" : "eu"));
            } else if (choice < 12) {
                submit(at, random.nextInt(4) == 0 ? new AcceptorChange.EndHandover() : States.join("n" + ids));
            } else if (choice < 16) {
                isCut = !isCut;
            } else if (choice < 18) {
                nodes.set(at, started(node.chosen().orElseThrow(), node.acceptorRecord()));
            } else if (choice < 30) {
                int other = random.nextInt(6);
                Accepted value = node.chosen().orElseThrow();
                send(at, other, () -> carryOut(other, nodes.get(other).learn(value, now())));
            } else if (choice < 100 || underWay.isEmpty()) {
                nanos += 20 * MILLI;
                carryOut(at, node.tick(now()));
            } else {
                underWay.remove(random.nextInt(underWay.size())).run();
            }
        }

        private void submit(int at, StateChange change) {
            carryOut(at, nodes.get(at).submit(++ids, change, nanos + 2_500 * MILLI, now()));
        }

        private void send(int from, int to, Runnable arrival) {
            if (random.nextInt(8) > 0 && !(isCut && from / 3 != to / 3)) {
                underWay.add(arrival);
            }
        }

        private void carryOut(int at, List<RegisterEffect> effects) {
            for (RegisterEffect effect : effects) {
                if (effect instanceof RegisterEffect.Ask(AcceptorQuestion question)) {
                    int to = FIRST.member(question.to().node()).orElseThrow().number() - 1;
                    send(at, to, () -> {
                        LocalRegister asked = skipsASurvivor && at < 3 && to == 2
                                ? started(Accepted.first(FIRST), AcceptorRecord.empty(question.to()))
                                : nodes.get(to);
                        AcceptorAnswer answer = asked.answer(question);
                        send(to, at, () -> carryOut(at, nodes.get(at).answered(answer, now())));
                    });
                } else if (effect instanceof RegisterEffect.Learned(Agreement agreement)) {
                    learned(at, agreement.state());
                } else if (effect instanceof RegisterEffect.Stop) {
                    assertThat(nodes.get(at).state().orElseThrow().regions().givenUp())
                            .as("a node stops although its side goes on")
                            .isEmpty();
                }
            }
        }

        /** Each side has one history, and both begin with all that was chosen without giving up a region. */
        private void learned(int at, ClusterState state) {
            assertThat(state.regions().givenUp()).doesNotContain(at < 3 ? "eu" : "us");
            for (ClusterState other : chosen) {
                boolean isAfter = RegionSplit.canFollow(state, other);
                boolean isBefore = RegionSplit.canFollow(other, state);
                if (isAfter && (!isBefore || state.version() >= other.version())) {
                    assertFollows(state, other);
                } else if (isBefore) {
                    assertFollows(other, state);
                }
            }
            chosen.add(state);
        }

        private static void assertFollows(ClusterState later, ClusterState earlier) {
            if (later.version() < earlier.version()
                    || !later.members()
                            .containsAll(earlier.members().stream()
                                    .filter(member -> member.number() > 6)
                                    .toList())) {
                throw new AssertionError("a chosen change is lost: " + later + " does not follow " + earlier);
            }
        }
    }

    @Test
    void nothingChosenIsLostAndNoSideTakesTheStateOfTheOther() {
        Set<Integer> sides = new TreeSet<>();
        for (int seed = 0; seed < RUNS; seed++) {
            sides.add((int) new Run(seed, false)
                    .run().stream().filter(givenUp -> !givenUp.isEmpty()).count());
        }
        assertThat(sides).as("how many sides have given up the other").contains(1, 2);
    }

    @Test
    void aSurvivorThatIsNotAskedIsFound() {
        assertThatThrownBy(() -> IntStream.range(0, RUNS).forEach(seed -> new Run(seed, true).run()))
                .hasMessageContaining("a chosen change is lost");
    }
}
