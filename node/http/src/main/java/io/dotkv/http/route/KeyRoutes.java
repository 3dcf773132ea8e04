package io.dotkv.http.route;

import com.google.protobuf.util.Timestamps;
import io.dotkv.http.codec.EntityTags;
import io.dotkv.http.codec.MessageJson;
import io.dotkv.http.codec.Problem;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.Value;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/** The plain values of a key as a resource. Its entity tag is the context. */
final class KeyRoutes {

    private static final String PREFIX = "/v1/keys/";

    /** The most that a get may ask for. All values of a key fit. */
    private static final int ANSWER_BYTES = 64 << 20;

    private KeyRoutes() {}

    static List<ApiRoute<?, ?>> all() {
        return List.of(
                ApiRoute.ofValue(
                        HttpMethod.GET,
                        PREFIX,
                        ReplicationServiceGrpc.getGetMethod(),
                        List.of("consistency", "context", "monotonic"),
                        new ApiRoute.Mapping<>(KeyRoutes::get, (_, got) -> values(got))),
                ApiRoute.ofValue(
                        HttpMethod.PUT,
                        PREFIX,
                        ReplicationServiceGrpc.getPutMethod(),
                        List.of("consistency", "ttl", "expires_at", "sloppy", "if_context"),
                        new ApiRoute.Mapping<>(KeyRoutes::put, (_, put) -> written(put))),
                ApiRoute.ofValue(
                        HttpMethod.DELETE,
                        PREFIX,
                        ReplicationServiceGrpc.getDeleteMethod(),
                        List.of("consistency", "sloppy"),
                        new ApiRoute.Mapping<>(KeyRoutes::delete, (_, done) -> deleted(done))));
    }

    private static GetRequest get(ApiRequest request, GetRequest given) {
        return given.toBuilder()
                .setRawKey(request.target().after(PREFIX))
                .setForm(Form.RAW)
                .setMaxAnswerBytes(ANSWER_BYTES)
                .build();
    }

    private static FullHttpResponse values(GetResponse got) {
        String tag = EntityTags.of(got.getContext());
        if (got.getValuesCount() == 0) {
            throw Values.notFound(
                    got.getTypesCount() == 0
                            ? "The key has no value."
                            : "The key has no plain value, but the data types " + got.getTypesList()
                                    + ". Read them at /v1/types.",
                    tag);
        }
        if (got.getValuesCount() > 1) {
            return siblings(got, tag);
        }
        Value value = got.getValues(0);
        FullHttpResponse response = Values.found(value.getRawValue(), tag);
        if (value.hasExpiresAt()) {
            response.headers().set("dotkv-expires-at", Timestamps.toString(value.getExpiresAt()));
        }
        return response;
    }

    private static FullHttpResponse siblings(GetResponse got, String tag) {
        GetResponse.Builder readable = got.toBuilder();
        for (Value.Builder value : readable.getValuesBuilderList()) {
            if (value.getRawValue().isValidUtf8()) {
                value.setValueBytes(value.getRawValue());
            }
        }
        FullHttpResponse response = MessageJson.response(HttpResponseStatus.MULTIPLE_CHOICES, readable.build());
        response.headers().set(HttpHeaderNames.ETAG, tag);
        return response;
    }

    private static PutRequest put(ApiRequest request, PutRequest given) {
        String tag = EntityTags.in(request.headers(), HttpHeaderNames.IF_MATCH).orElse("");
        return given.toBuilder()
                .setRawKey(request.target().after(PREFIX))
                .setRawValue(Values.of(request))
                .setIfAbsent(Values.wantsAbsent(request.headers()))
                .setIfFound(tag.equals(EntityTags.ANY))
                .setContext(tag.equals(EntityTags.ANY) ? "" : tag)
                .build();
    }

    private static FullHttpResponse written(PutResponse put) {
        if (put.getConditionFailed()) {
            throw Values.conditionFailed("the values of the key are not as the request expects. Read it again.");
        }
        return Values.empty(HttpResponseStatus.NO_CONTENT, EntityTags.of(put.getContext()));
    }

    private static DeleteRequest delete(ApiRequest request, DeleteRequest given) {
        String tag = EntityTags.in(request.headers(), HttpHeaderNames.IF_MATCH).orElse("");
        if (tag.equals(EntityTags.ANY) || request.headers().contains(HttpHeaderNames.IF_NONE_MATCH)) {
            throw Problem.invalid(
                    "The delete of a plain key has no conditions. If-Match takes the ETag of the values to delete.");
        }
        return given.toBuilder()
                .setRawKey(request.target().after(PREFIX))
                .setContext(tag)
                .build();
    }

    private static FullHttpResponse deleted(DeleteResponse done) {
        return Values.empty(HttpResponseStatus.NO_CONTENT, EntityTags.of(done.getContext()));
    }
}
