package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.kernel.types.ElementHistory.Action;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sorted sets and lists against their definitions on random histories, and the laws of the join on their states. */
class ElementTypesTest {

    private static final int HISTORIES = Soak.size(40, 20_000);
    private static final int STEPS = 40;
    private static final Action[] ANYTHING = {
        Action.PUT,
        Action.PUT,
        Action.INCREMENT,
        Action.INCREMENT,
        Action.INCREMENT,
        Action.REMOVE,
        Action.REMOVE,
        Action.CLEAR
    };

    @Test
    void afterEveryStepEachReplicaShowsWhatTheDefinitionsSay() {
        Seeds.run(HISTORIES, random -> check(new ElementHistory(random, ElementFault.NONE, ANYTHING)));
    }

    private static void check(ElementHistory history) {
        for (int step = 0; step < STEPS; step++) {
            checkDefinitions(history.step());
        }
        history.deliverAll();
        for (ElementHistory.Replica replica : history.replicas) {
            checkDefinitions(replica);
            assertThat(replica.row).isEqualTo(history.replicas.getFirst().row);
        }
    }

    private static void checkDefinitions(ElementHistory.Replica replica) {
        // Without the names of a list, which no client sees.
        assertThat(valuesOf(replica.shown(Kind.LIST))).isEqualTo(valuesOf(replica.defined(Kind.LIST)));
        assertThat(replica.shown(Kind.SORTED_SET)).isEqualTo(replica.defined(Kind.SORTED_SET));
    }

    private static List<Bytes> valuesOf(List<Element> list) {
        return list.stream().map(Element::value).toList();
    }

    @Test
    void withoutRemovalsAllPushesAreKeptInOneOrderAndAScoreIsTheExactSumOfItsIncrements() {
        Seeds.run(HISTORIES / 2, random -> {
            ElementHistory history = after(new ElementHistory(random, ElementFault.NONE, Action.INCREMENT));
            history.deliverAll();
            List<Element> pushed = new ArrayList<>();
            Map<Bytes, BigDecimal> sums = new TreeMap<>();
            for (ElementHistory.Change change : history.changes) {
                ElementHistory.Request request = change.request();
                if (request.kind() == Kind.LIST) {
                    pushed.add(request.element());
                } else {
                    sums.merge(request.element().name(), request.amount(), BigDecimal::add);
                }
            }
            pushed.sort(Comparator.comparing(Element::order));
            List<Element> scored = sums.entrySet().stream()
                    .map(sum -> Element.scored(sum.getKey(), sum.getValue().doubleValue()))
                    .sorted(Comparator.comparing(Element::order))
                    .toList();

            for (ElementHistory.Replica replica : history.replicas) {
                assertThat(replica.shown(Kind.LIST)).isEqualTo(pushed);
                assertThat(replica.shown(Kind.SORTED_SET)).isEqualTo(scored);
            }
        });
    }

    private static ElementHistory after(ElementHistory history) {
        for (int step = 0; step < STEPS; step++) {
            history.step();
        }
        return history;
    }

    @Test
    void statesAndDeltasJoinInAnyOrderAndGroupingAndAnyNumberOfTimes() {
        Seeds.run(HISTORIES / 2, random -> {
            ElementHistory history = after(new ElementHistory(random, ElementFault.NONE, ANYTHING));
            List<Row> states = new ArrayList<>(history.deltas);
            history.replicas.forEach(replica -> states.add(replica.row));
            for (ElementHistory.Replica replica : history.replicas) {
                Row first = replica.row;
                Row second = states.get(random.nextInt(states.size()));
                Row third = states.get(random.nextInt(states.size()));
                Row both = first.join(second);

                assertThat(both).isEqualTo(second.join(first)).isEqualTo(both.join(second));
                assertThat(both.join(third)).isEqualTo(first.join(second.join(third)));
            }
        });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedFaultIsFound(ElementFault fault) {
        assertThatThrownBy(() -> {
                    for (int seed = 1; seed <= 1_000; seed++) {
                        check(new ElementHistory(new SeededRandom(seed), fault, ANYTHING));
                    }
                })
                .isInstanceOf(AssertionError.class);
    }
}
