package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.scenario.ProgramClient.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node of a script hangs, and so renews no latch at the home, which is n1 all the time. */
@Tag("simulation")
class ExpiredLatchesTest {

    /** The planted fault: the replication layer does not learn since when a program has had its latches. */
    private static final class UntimedLatches implements ClientApi {
        private final ClientApi real;
        private final ProgramEpochs untimed = new ProgramEpochs();

        UntimedLatches(ClientApi real) {
            this.real = real;
        }

        @Override
        @SuppressWarnings("unchecked") // Each operation is replaced by one of its own kind.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            return real.execute(context, (Operation<R>) tampered(operation));
        }

        private Operation<?> tampered(Operation<?> operation) {
            if (operation instanceof CommitCommands commit) {
                return new CommitCommands(
                        commit.staged(), commit.level(), commit.holder(), commit.deadlineNanos(), untimed);
            }
            return operation instanceof RunCommands run
                    ? new RunCommands(
                            run.requests(),
                            run.level(),
                            run.id(),
                            run.holder(),
                            run.instantMillis(),
                            run.staged(),
                            run.mayBeRetry(),
                            run.isRetry(),
                            run.deadlineNanos(),
                            untimed,
                            true)
                    : operation;
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false"})
    void aScriptDoesNotWriteByWhatItHasReadUnderALatchThatHasExpired(boolean isPlanted, boolean sleeps) {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            c.commanded("lock");
            ProgramClient hanging =
                    new ProgramClient(c.node("n2"), real -> isPlanted ? new UntimedLatches(real) : real);
            ProgramClient other = new ProgramClient(c.node("n3"), UnaryOperator.identity());
            List<Reply> reads = new ArrayList<>();
            CompletionStage<Reply> script = hanging.script(
                    List.of("lock"),
                    keyspace -> call(keyspace, List.of("get lock"))
                            .thenCompose(read -> {
                                reads.add(read);
                                return hanging.after(SECOND / 10, read);
                            })
                            .thenCompose(read ->
                                    call(keyspace, List.of(read.equals(Reply.NIL) ? "set lock mine" : "get lock"))));
            c.passUntil(() -> !reads.isEmpty());

            if (sleeps) {
                c.node("n2").sleep(4 * SECOND);
            } else {
                c.node("n2").pause(4 * SECOND);
            }
            assertThat(c.await(other.pipeline(List.of("set lock theirs nx")))).containsExactly(Reply.OK);

            assertThat(c.await(script)).isEqualTo(isPlanted ? Reply.OK : Reply.text("theirs"));
            assertThat(c.await(other.pipeline(List.of("get lock"))))
                    .containsExactly(Reply.text(isPlanted ? "mine" : "theirs"));
            assertThat(c.node("n3").replication().home().changes().takeovers()).isZero();
        }
    }
}
