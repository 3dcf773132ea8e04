package io.dotkv.security;

import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.tls.DeniedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Passes on an operation only if its caller has the roles for all that it names. It never looks at data. An operation
 * that lasts is checked again each second, with each new policy and at its end, so that it ends with its role or token.
 * Any thread.
 */
record AuthorizedApi(AccessControl control, ClientApi next) implements ClientApi {

    @Override
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        try {
            authorize(context, operation);
        } catch (DeniedException denial) {
            return refuse(control, context, denial);
        }
        CompletionStage<Result<R>> running = next.execute(context, operation);
        return operation.lasts() ? supervised(context, operation, running) : running;
    }

    /** Records a denial, and gives it as the result of its operation. */
    static <R> CompletionStage<Result<R>> refuse(
            AccessControl control, RequestContext context, DeniedException denial) {
        control.audit().denied(AuditTrail.CallInfo.of(context), denial.reason(), denial.getMessage());
        return Result.refused(failureOf(denial));
    }

    private static Failure failureOf(DeniedException denial) {
        return new Failure(
                Failure.Reason.DENIED,
                String.valueOf(denial.getMessage()),
                new Failure.Denial(Failure.Code.valueOf(denial.code().name()), denial.reason(), denial.retryMillis()));
    }

    private void authorize(RequestContext context, Operation<?> operation) {
        Caller caller = context.caller() instanceof Login login ? login.current() : Caller.ANONYMOUS;
        if (!control.isExempt(caller)) {
            caller.require(AccessLevel.USER, null);
            operation.access().forEach(caller::require);
        }
    }

    private <R> CompletionStage<Result<R>> supervised(
            RequestContext context, Operation<R> operation, CompletionStage<Result<R>> running) {
        CompletableFuture<Result<R>> end = new CompletableFuture<>();
        Runnable recheck = () -> {
            try {
                authorize(context, operation);
            } catch (DeniedException denial) {
                if (end.complete(ended(operation, failureOf(denial)))) {
                    control.audit().denied(AuditTrail.CallInfo.of(context), denial.reason(), denial.getMessage());
                }
            }
        };
        control.supervise(recheck, end);
        var _ = end.whenComplete(
                (result, cancelled) -> running.toCompletableFuture().cancel(false));
        var _ = running.whenComplete((result, error) -> {
            if (error != null) {
                end.completeExceptionally(error);
            } else {
                recheck.run();
                end.complete(result);
            }
        });
        return end;
    }

    /** A lock may have been granted at this moment. It is free again when its lease ends. */
    private static <R> Result<R> ended(Operation<R> operation, Failure denial) {
        return operation.access().stream().anyMatch(access -> access.role().writes())
                ? new Result.Unknown<>(denial)
                : new Result.NotApplied<>(denial);
    }
}
