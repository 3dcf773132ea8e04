package io.dotkv.http;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.http.codec.Problem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;

/** Collects the body of one request, up to a limit. It holds no more than has arrived. One thread. */
final class RequestBody {

    private final HttpRequest request;
    private final long maxBytes;
    private ByteString bytes = ByteString.EMPTY;

    RequestBody(HttpRequest request, long maxBytes) {
        this.request = request;
        this.maxBytes = maxBytes;
    }

    /** @throws Problem if the headers announce a body that cannot be taken */
    void checkHeaders() {
        checkSize(HttpUtil.getContentLength(request, 0L));
        if (!Ascii.equalsIgnoreCase(request.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity"), "identity")) {
            throw new Problem(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    "INVALID_REQUEST",
                    "A body is taken as it is. Send it without Content-Encoding.");
        }
    }

    /** @throws Problem if it becomes too large */
    void add(ByteBuf piece) {
        checkSize((long) bytes.size() + piece.readableBytes());
        bytes = bytes.concat(UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(piece)));
    }

    private void checkSize(long sizeBytes) {
        if (sizeBytes > maxBytes) {
            throw maxBytes == 0
                    ? Problem.invalid("This route takes no body. Give its fields in the query.")
                    : new Problem(
                            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                            "INVALID_REQUEST",
                            "The body has more than " + maxBytes + " bytes. The limit follows from --max-value-bytes.");
        }
    }

    /** Returns what has arrived, and forgets it. */
    ByteString take() {
        ByteString all = bytes;
        bytes = ByteString.EMPTY;
        return all;
    }
}
