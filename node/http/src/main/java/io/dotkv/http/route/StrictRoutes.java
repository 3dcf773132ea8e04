package io.dotkv.http.route;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.dotkv.http.codec.EntityTags;
import io.dotkv.http.codec.Problem;
import io.dotkv.proto.strict.v1.Condition;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.Result;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;

/** A strict key as a resource. Its entity tag is the version, so a conditional request is a compare-and-set. */
final class StrictRoutes {

    private static final String PREFIX = "/v1/strict/";

    private StrictRoutes() {}

    static List<ApiRoute<?, ?>> all() {
        return List.of(
                ApiRoute.ofValue(
                        HttpMethod.GET,
                        PREFIX,
                        StrictServiceGrpc.getGetMethod(),
                        List.of(),
                        new ApiRoute.Mapping<>(StrictRoutes::get, (headers, got) -> value(headers, got.getEntry()))),
                ApiRoute.ofValue(
                        HttpMethod.PUT,
                        PREFIX,
                        StrictServiceGrpc.getPutMethod(),
                        List.of("ttl"),
                        new ApiRoute.Mapping<>(
                                StrictRoutes::put,
                                (_, put) -> written(put.getResult(), put.getVersion(), put.getCurrent()))),
                ApiRoute.ofValue(
                        HttpMethod.DELETE,
                        PREFIX,
                        StrictServiceGrpc.getDeleteMethod(),
                        List.of(),
                        new ApiRoute.Mapping<>(
                                StrictRoutes::delete, (_, done) -> written(done.getResult(), 0, done.getCurrent()))));
    }

    private static GetRequest get(ApiRequest request, GetRequest given) {
        return given.toBuilder().setKeyBytes(keyOf(request)).build();
    }

    private static PutRequest put(ApiRequest request, PutRequest given) {
        PutRequest.Builder put = given.toBuilder().setKeyBytes(keyOf(request)).setRawValue(Values.of(request));
        conditionOf(request.headers()).ifPresent(put::setOnlyIf);
        return put.build();
    }

    private static DeleteRequest delete(ApiRequest request, DeleteRequest given) {
        DeleteRequest.Builder delete = given.toBuilder().setKeyBytes(keyOf(request));
        conditionOf(request.headers()).ifPresent(delete::setOnlyIf);
        return delete.build();
    }

    private static ByteString keyOf(ApiRequest request) {
        ByteString key = request.target().after(PREFIX);
        if (!key.isValidUtf8()) {
            throw Problem.invalid("A strict key is text, and this one is not UTF-8.");
        }
        return key;
    }

    private static Optional<Condition> conditionOf(HttpHeaders headers) {
        if (Values.wantsAbsent(headers)) {
            return Optional.of(Condition.newBuilder().setAbsent(true).build());
        }
        return EntityTags.in(headers, HttpHeaderNames.IF_MATCH)
                .map(tag -> tag.equals(EntityTags.ANY)
                        ? Condition.newBuilder().setAbsent(false).build()
                        : Condition.newBuilder().setVersion(versionOf(tag)).build());
    }

    private static long versionOf(String tag) {
        try {
            return Long.parseUnsignedLong(tag);
        } catch (NumberFormatException e) {
            throw Problem.invalid("If-Match is " + Problem.quoted(tag) + ", and the ETag of a strict key is a number.");
        }
    }

    private static FullHttpResponse value(HttpHeaders headers, Entry entry) {
        String version = Long.toUnsignedString(entry.getVersion());
        if (entry.getVersion() == 0) {
            throw Values.notFound("The strict key has no value.", EntityTags.of(version));
        }
        if (EntityTags.in(headers, HttpHeaderNames.IF_NONE_MATCH)
                .filter(tag -> tag.equals(version) || tag.equals(EntityTags.ANY))
                .isPresent()) {
            return Values.empty(HttpResponseStatus.NOT_MODIFIED, EntityTags.of(version));
        }
        FullHttpResponse response =
                Values.found(entry.hasValue() ? entry.getValueBytes() : entry.getRawValue(), EntityTags.of(version));
        if (entry.hasTtl()) {
            response.headers().set("dotkv-ttl", Durations.toString(entry.getTtl()));
        }
        return response;
    }

    /** @param version of the key after the write */
    private static FullHttpResponse written(Result result, long version, Entry current) {
        if (result != Result.APPLIED) {
            String now = Long.toUnsignedString(current.getVersion());
            throw Values.conditionFailed(
                            current.getVersion() == 0 ? "the key has no value." : "the key has version " + now + ".")
                    .with(HttpHeaderNames.ETAG, EntityTags.of(now));
        }
        return Values.empty(HttpResponseStatus.NO_CONTENT, EntityTags.of(Long.toUnsignedString(version)));
    }
}
