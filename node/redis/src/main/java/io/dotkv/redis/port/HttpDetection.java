package io.dotkv.redis.port;

import com.google.common.base.Ascii;
import io.dotkv.redis.Request;

/** Recognizes an HTTP request at the Redis port. */
final class HttpDetection {
    private HttpDetection() {}

    /** A web page can make a browser send commands in the body of a request to localhost. */
    static boolean isHttp(Request request) {
        byte[] name = request.words().getFirst().array();
        boolean mayBe = (name.length == 4 && (name[1] | ' ') == 'o') || (name.length == 5 && name[4] == ':');
        return mayBe
                && (Ascii.equalsIgnoreCase(request.name(), "post")
                        || request.name().equals("host:"));
    }
}
