package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.LibraryLoader;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Loads a library of functions for a gRPC client, by running {@code FUNCTION LOAD REPLACE} in a new session. */
public record SessionLibraryLoader(Sessions sessions, Supplier<Scheduler> schedulers) implements LibraryLoader {

    @Override
    public CompletionStage<Result<Boolean>> load(RequestContext caller, Bytes source) {
        Request request =
                new Request(List.of(Bytes.utf8("function"), Bytes.utf8("load"), Bytes.utf8("replace"), source));
        CommandSpec function =
                Objects.requireNonNull(sessions.commands().find(request.words().getFirst()));
        Scheduler scheduler = schedulers.get();
        return CompletableFuture.supplyAsync(() -> sessions.openFor(scheduler, caller), scheduler::execute)
                .thenCompose(session -> session.caller()
                        .guard(() -> session.run(function, request))
                        .whenComplete((_, _) -> session.close()))
                .handle((reply, thrown) -> resultOf(thrown == null ? reply : Errors.of(thrown)));
    }

    private static Result<Boolean> resultOf(Reply reply) {
        if (!(reply instanceof Reply.Failed(String error, var _))) {
            return new Result.Done<>(true);
        }
        String sentence = error.substring(error.indexOf(' ') + 1);
        if (Reply.hasCause(reply, Reply.Cause.UNKNOWN)) {
            return new Result.Unknown<>(new Failure(Failure.Reason.LEVEL_LOST, sentence));
        }
        Failure.Reason reason =
                Errors.hasCode(reply, "NOPERM") ? Failure.Reason.DENIED : Failure.Reason.CHANGE_IMPOSSIBLE;
        return new Result.NotApplied<>(new Failure(
                Reply.hasCause(reply, Reply.Cause.NOT_APPLIED) ? Failure.Reason.TOO_FEW_REPLICAS : reason, sentence));
    }
}
