package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.RemoteClient;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A running script or function, as {@code KILL} and {@code FUNCTION STATS} see it. A script that has written cannot be
 * killed, and a killed script cannot write. Any thread.
 */
final class RunningScript {

    private final String user;
    private final String node;
    private final String function;
    private final Request request;
    private final long beganNanos;
    private final @Nullable BiFunction<Session, Request, CompletionStage<Reply>> atHome;
    private volatile @Nullable String killedBy;
    private volatile boolean hasMetFault;
    private boolean hasWritten;

    /**
     * @param function the name of the function; empty for a script
     * @param atHome runs a {@code KILL} at the node to which the script was forwarded; null if it runs here
     */
    RunningScript(
            Session session,
            String function,
            Request request,
            @Nullable BiFunction<Session, Request, CompletionStage<Reply>> atHome) {
        this.user = ScriptRunner.userOf(session);
        this.node = nodeOf(session);
        this.function = function;
        this.request = request;
        this.beganNanos = session.nowNanos();
        this.atHome = atHome;
    }

    /** The name of the node of a session's client; empty for this node. */
    private static String nodeOf(Session session) {
        RemoteClient remoteClient = session.remoteClient();
        return remoteClient == null ? "" : remoteClient.node();
    }

    /** Whether the client of this run and the client of a session are at the same node. */
    boolean isNear(Session session) {
        return node.equals(nodeOf(session));
    }

    @Nullable
    BiFunction<Session, Request, CompletionStage<Reply>> atHome() {
        return atHome;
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

    /** Notes whether a command that the script has called has met a fault, and returns that command's reply. */
    Reply noteReply(Reply reply) {
        if (Reply.isFault(reply)) {
            hasMetFault = true;
        }
        return reply;
    }

    /**
     * Restores the {@code Reply.Cause} of a script's error reply from its text, since Lua keeps only the text. This is
     * done only if one of the script's commands has met a fault. Otherwise an error that looks like a fault was made up
     * by the script, and stays an ordinary error.
     */
    Reply withCause(Reply reply) {
        return hasMetFault && reply instanceof Reply.Failed error ? Reply.Failed.decode(error.text()) : reply;
    }

    /** Notes that the script writes, so that it can no longer be killed. False if it has been killed already. */
    synchronized boolean beginWrite() {
        hasWritten = killedBy == null;
        return hasWritten;
    }

    /** Marks the script as killed. False if that is impossible because it has written. */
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
