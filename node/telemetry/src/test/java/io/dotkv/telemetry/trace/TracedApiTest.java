package io.dotkv.telemetry.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.live.LogFormat;
import io.dotkv.telemetry.live.LogLevels;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TracedApiTest {
    private static final String ID = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final TraceContext SAMPLED = new TraceContext("00-" + ID + "-00f067aa0ba902b7-01", "");
    private static final Result<Executed> DONE = new Result.Done<>(new Executed(Reply.NIL, Executed.Effect.NONE, 2));

    private final SimulatedTime time = new SimulatedTime(1);
    private final LiveSettings live = new LiveSettings();
    private final RecentSpans recent = new RecentSpans("n1");

    @AutoClose
    private final NodeTracer tracer = new NodeTracer(
            "n1",
            new InitialSettings.Traces(Optional.empty(), BigDecimal.ZERO, 10),
            recent,
            live,
            time,
            Optional.empty());

    private Map<String, String> attributesAfter(List<Result<Executed>> results) {
        ClientApi layer = new ClientApi() {
            @Override
            @SuppressWarnings("unchecked") // The only operation is RunCommands.
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> asked) {
                return Result.done((R) results);
            }
        };
        SlowRequestLog slow =
                new SlowRequestLog(new InitialSettings.Logs(LogFormat.TEXT, new LogLevels("info"), 100, 1), live, time);
        var _ = new TracedApi(tracer, slow, UnaryOperator.identity(), layer)
                .execute(
                        new RequestContext(Principal.ANONYMOUS, () -> "", "redis", "redis", SAMPLED),
                        new RunCommands(List.of(), Consistency.QUORUM, new CommandId(1, 1), 0, false, 0));
        return recent.of(ID).getFirst().getAttributesMap();
    }

    @Test
    void commandsHaveTheStatusOfTheirFirstFailure() {
        Result<Executed> late = new Result.Unknown<>(new Failure(Failure.Reason.DEADLINE, "Too late."));
        assertThat(attributesAfter(List.of(DONE, late))).containsEntry("error.type", "DEADLINE_EXCEEDED");
    }

    @Test
    void commandsWithoutAFailureHaveNoError() {
        assertThat(attributesAfter(List.of(DONE, DONE))).isNotEmpty().doesNotContainKey("error.type");
    }
}
