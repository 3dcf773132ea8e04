package io.dotkv.redis.resp;

import io.dotkv.commands.Reply;

/** Bytes that are no request. Nothing after them can be read, so their connection ends. */
public final class BadFrameException extends RuntimeException {

    BadFrameException(String what) {
        super("ERR Protocol error: " + what, null, false, false);
    }

    public Reply reply() {
        return new Reply.Failed(String.valueOf(getMessage()));
    }
}
