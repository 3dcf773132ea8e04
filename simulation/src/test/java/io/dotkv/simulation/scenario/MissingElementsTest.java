package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The home lacks elements of one key, and fetching the events of the other replicas takes time. */
@Tag("simulation")
class MissingElementsTest {
    private static final Key LACKING = Key.of("{t}lacking");

    private CompletableFuture<Boolean> clocksPass = CompletableFuture.completedFuture(true);
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(Requests.Clocks.class, call -> clocksPass.thenCompose(_ -> real.call(call)))
                            .on(
                                    Requests.Execute.class,
                                    call -> call.requests().getFirst().key().equals(LACKING)
                                                    && !call.mode().has(Requests.Execute.Option.ACCEPTS_LAG)
                                            ? CompletableFuture.completedFuture(Outcome.refused(
                                                    new Refusal(Refusal.Reason.NOT_VOTING, 0, "it lacks elements")
                                                            .because(Refusal.Cause.MAY_LACK_ELEMENTS)))
                                            : real.call(call));
                }
            }));

    @BeforeEach
    void findTheHome() {
        c.commanded("{t}lacking");
        c.commanded("{t}other");
        c.pass(35 * SECOND);
        c.await(begin("incr {t}other"));
        clocksPass = new CompletableFuture<>();
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @Test
    void onlyTheCommandsOnThatKeyWait() {
        var waiting = begin("incr {t}lacking").toCompletableFuture();
        c.pass(50 * MILLI);
        var other = begin("incr {t}other").toCompletableFuture();
        c.pass(50 * MILLI);

        assertThat(other).isCompletedWithValue(Reply.of(2));
        assertThat(waiting).isNotDone();
        clocksPass.complete(true);
        assertThat(c.await(waiting)).isEqualTo(Reply.of(1));
    }

    @Test
    void theCommandDoesNotRunIfTheEventsCannotBeFetched() {
        assertThat(c.await(begin("incr {t}lacking"))).asString().contains("TRYAGAIN");
        clocksPass.complete(true);
        assertThat(c.await(begin("incr {t}lacking"))).isEqualTo(Reply.of(1));
    }

    private CompletionStage<Reply> begin(String line) {
        return new ProgramClient(c.node("n2"), UnaryOperator.identity())
                .pipeline(List.of(line))
                .thenApply(List::getFirst);
    }
}
