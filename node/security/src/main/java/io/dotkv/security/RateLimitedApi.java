package io.dotkv.security;

import io.dotkv.proto.security.v1.User;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.tls.DeniedException;
import java.util.concurrent.CompletionStage;

/**
 * Counts each key that an operation names as one request of its user, and refuses what exceeds the user's rate or its
 * {@link BytesInFlight}.
 */
record RateLimitedApi(AccessControl control, ClientApi next) implements ClientApi {

    @Override
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        if (context.caller() instanceof Login login
                && !(operation instanceof Operation.Session)
                && !operation.isFollowUp()) {
            User user = login.caller().user();
            try {
                login.bytes().requireRoom();
                if (user.getLimits().getRequestsPerSecond() != 0) {
                    control.quotaOf(user)
                            .takeRequests(user, Math.max(1, operation.access().size()), System.nanoTime());
                }
            } catch (DeniedException denial) {
                return AuthorizedApi.refuse(control, context, denial);
            }
        }
        return next.execute(context, operation);
    }
}
