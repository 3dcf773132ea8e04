package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A run as {@code KILL} and {@code FUNCTION STATS} see it. It either writes or is killed, never both. Any thread. */
final class RunningScript {

    private final String user;
    private final String function;
    private final Request request;
    private final long beganNanos;
    private volatile @Nullable String killedBy;
    private boolean hasWritten;

    /** @param function empty for a script */
    RunningScript(String user, String function, Request request, long beganNanos) {
        this.user = user;
        this.function = function;
        this.request = request;
        this.beganNanos = beganNanos;
    }

    String user() {
        return user;
    }

    boolean isFunction() {
        return !function.isEmpty();
    }

    long beganNanos() {
        return beganNanos;
    }

    @Nullable
    String killedBy() {
        return killedBy;
    }

    /** False if the run has been killed. */
    synchronized boolean beginWrite() {
        hasWritten = killedBy == null;
        return hasWritten;
    }

    /** False if the run has written. */
    synchronized boolean kill() {
        if (!hasWritten) {
            killedBy = isFunction() ? "FUNCTION KILL" : "SCRIPT KILL";
        }
        return !hasWritten;
    }

    Reply describe(long nowNanos) {
        return new Reply.Items(
                Reply.Shape.MAP,
                List.of(
                        Reply.text("name"),
                        Reply.text(function),
                        Reply.text("command"),
                        Reply.array(request.words().stream().map(Reply::of).toList()),
                        Reply.text("duration_ms"),
                        Reply.of(TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos))));
    }
}
