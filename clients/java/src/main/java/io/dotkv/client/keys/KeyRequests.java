package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.ExpireResponse;
import io.dotkv.proto.replication.v1.ExplainRequest;
import io.dotkv.proto.replication.v1.ExplainResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;

/** Makes the calls for single keys of one view. */
record KeyRequests<K, V>(KeySettings<K, V> settings, Session session) {
    Call<GetRequest, GetResponse> get(ByteString key, GetOptions options) {
        GetRequest request = options.template.toBuilder()
                .setRawKey(key)
                .setContext(session.contextFor(key, options.template.getContext()))
                .setConsistency(settings.readLevel())
                .setForm(Form.RAW)
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                .build();
        return Call.read(ReplicationServiceGrpc.getGetMethod(), request).about(key);
    }

    Call<PutRequest, PutResponse> put(ByteString key, V value, PutOptions options) {
        PutRequest.Builder request = options.template.toBuilder()
                .setRawKey(key)
                .setRawValue(Messages.encode(settings.values(), value))
                .setContext(session.contextFor(key, options.template.getContext()))
                .setConsistency(settings.level())
                .setRequestId(KeySettings.requestId(options.template.getRequestId()));
        settings.sloppy().ifPresent(request::setSloppy);
        return Call.write(ReplicationServiceGrpc.getPutMethod(), request.build(), request.getRequestId())
                .about(key)
                .retry(options.template.getRetry());
    }

    Call<DeleteRequest, DeleteResponse> delete(ByteString key, DeleteOptions options) {
        DeleteRequest.Builder request = options.template.toBuilder()
                .setRawKey(key)
                .setContext(session.contextFor(key, options.template.getContext()))
                .setConsistency(settings.level())
                .setRequestId(KeySettings.requestId(options.template.getRequestId()));
        settings.sloppy().ifPresent(request::setSloppy);
        return Call.write(ReplicationServiceGrpc.getDeleteMethod(), request.build(), request.getRequestId())
                .about(key)
                .retry(options.template.getRetry());
    }

    Call<ExpireRequest, ExpireResponse> expire(ByteString key, ExpireRequest.Builder request) {
        request.setRawKey(key).setConsistency(settings.level());
        return Call.write(ReplicationServiceGrpc.getExpireMethod(), request.build(), "")
                .about(key);
    }

    Call<ExplainRequest, ExplainResponse> explain(ByteString key) {
        ExplainRequest request =
                ExplainRequest.newBuilder().setRawKey(key).setForm(Form.RAW).build();
        return Call.read(ReplicationServiceGrpc.getExplainMethod(), request).about(key);
    }
}
