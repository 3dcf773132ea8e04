package io.dotkv.security;

import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Records writes of audited keys before they are executed, and the operations of operators when they have ended. */
record AuditedApi(AuditTrail audit, ClientApi next) implements ClientApi {

    @Override
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        List<Access> access = operation.access();
        audit.writes(context, access);
        CompletionStage<Result<R>> running = next.execute(context, operation);
        if (!access.isEmpty()
                && isRecorded(
                        Login.callerOf(context.caller()),
                        operation,
                        access.getFirst().role())) {
            var _ = running.whenComplete((result, error) ->
                    audit.called(AuditTrail.CallInfo.of(context), null, Result.statusOf(result, error)));
        }
        return running;
    }

    /** Nodes prompt each other all the time, so of their operations only backups are recorded. */
    private static boolean isRecorded(Caller caller, Operation<?> operation, Access.Role role) {
        return role == Access.Role.ADMIN
                || (role == Access.Role.OPERATE
                        && (caller.kind() == Caller.Kind.USER || operation instanceof BackupOperation));
    }
}
