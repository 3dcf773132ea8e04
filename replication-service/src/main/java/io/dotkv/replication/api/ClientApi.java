package io.dotkv.replication.api;

import java.util.concurrent.CompletionStage;

/**
 * Everything that a client can ask of a node. A protocol authenticates its client, decodes a request into an
 * {@link Operation}, and encodes the {@link Result}. All else is done by the wrappers of this interface.
 *
 * <p>Calls never block and may be made from any thread. The result arrives on whatever thread brought the last answer
 * in: what is done there must be short. A stage completes exceptionally only by a defect.
 *
 * <p>A caller that waits no longer cancels the stage. What has not begun by then is not done, and a stream ends.
 * Whether a write had begun is not told. So a wrapper returns the stage that it got, or one that is
 * {@linkplain Result#cancelling cancelling} it.
 */
public interface ClientApi {

    <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation);
}
