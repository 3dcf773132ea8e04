package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.grpc.Context;
import java.util.Optional;

/** Lets an interceptor refuse single operations of a pipeline, which goes on. */
public interface PipelineCheck {
    /** The check of the current call. */
    Context.Key<PipelineCheck> KEY = Context.keyWithDefault("dotkv-pipeline-check", _ -> Optional.empty());

    /** Why the operation is refused, if it is. */
    Optional<Status> refusalOf(PipelineRequest request);
}
