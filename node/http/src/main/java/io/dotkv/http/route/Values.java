package io.dotkv.http.route;

import com.google.protobuf.ByteString;
import io.dotkv.http.codec.EntityTags;
import io.dotkv.http.codec.Problem;
import io.dotkv.server.http.HttpRoute;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;

/** The responses of the routes for the bytes of one key. */
final class Values {

    private Values() {}

    /** Its type keeps a browser from showing or running it. */
    static FullHttpResponse found(ByteString value, String tag) {
        FullHttpResponse response = HttpRoute.response(
                HttpResponseStatus.OK,
                HttpHeaderValues.APPLICATION_OCTET_STREAM,
                Unpooled.wrappedBuffer(value.asReadOnlyByteBuffer()));
        response.headers().set(HttpHeaderNames.ETAG, tag);
        return response;
    }

    static FullHttpResponse empty(HttpResponseStatus status, String tag) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER);
        response.headers().set(HttpHeaderNames.ETAG, tag);
        return response;
    }

    static Problem notFound(String sentence, String tag) {
        return new Problem(HttpResponseStatus.NOT_FOUND, "KEY_NOT_FOUND", sentence).with(HttpHeaderNames.ETAG, tag);
    }

    static Problem conditionFailed(String sentence) {
        return new Problem(
                HttpResponseStatus.PRECONDITION_FAILED, "CONDITION_FAILED", "Nothing was written: " + sentence);
    }

    /** Whether a write asks that the key has no value. */
    static boolean wantsAbsent(HttpHeaders headers) {
        Optional<String> tag = EntityTags.in(headers, HttpHeaderNames.IF_NONE_MATCH);
        if (tag.isPresent() && (!tag.get().equals(EntityTags.ANY) || headers.contains(HttpHeaderNames.IF_MATCH))) {
            throw Problem.invalid("A write takes If-None-Match only with *, and not together with If-Match.");
        }
        return tag.isPresent();
    }

    /** The body of a put. A part would be stored as if it were the value. */
    static ByteString of(ApiRequest request) {
        if (request.headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
            throw Problem.invalid("A value is written as a whole, without Content-Range.");
        }
        return request.body();
    }
}
