package io.dotkv.redis;

import io.dotkv.commands.Reply;

/** The codes of the error replies that tell of a fault. */
public final class ErrorCodes {

    /** The command has changed nothing, and can be sent again. */
    public static final String NOT_APPLIED = "TRYAGAIN";

    /** The write may have taken effect, or may take effect later. */
    public static final String UNKNOWN = "UNKNOWN";

    private ErrorCodes() {}

    /** Whether a reply has one of these codes. */
    public static boolean isFault(Reply reply) {
        return reply instanceof Reply.Failed(String text) && (text.startsWith(UNKNOWN) || text.startsWith(NOT_APPLIED));
    }
}
