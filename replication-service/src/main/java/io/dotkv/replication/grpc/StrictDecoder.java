package io.dotkv.replication.grpc;

import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.DeleteResponse;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.GetResponse;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.IncrementResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.PutResponse;

/** Decodes the operations on strict keys that a pipeline carries, as their unary calls are decoded. */
public interface StrictDecoder {
    Decoded<?, GetResponse> get(GetRequest request, long deadlineNanos);

    Decoded<?, PutResponse> put(PutRequest request, long deadlineNanos);

    Decoded<?, DeleteResponse> delete(DeleteRequest request, long deadlineNanos);

    Decoded<?, IncrementResponse> increment(IncrementRequest request, long deadlineNanos);

    Decoded<?, BatchResponse> batch(BatchRequest request, long deadlineNanos);
}
