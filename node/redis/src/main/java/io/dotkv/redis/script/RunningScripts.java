package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.BusyCheck;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Session;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scripts and functions that run on a node, or at the home for its clients. A client sees only those of the clients
 * of its own node. If an administrator has set a threshold, a run that exceeds it makes the node refuse the commands of
 * the same user. Other users are served, since they could not kill the run. Any thread.
 */
public final class RunningScripts implements BusyCheck {

    private final Set<RunningScript> all = ConcurrentHashMap.newKeySet();
    private volatile long thresholdMillis;

    /** 0 if no command gets {@code BUSY}. */
    public long thresholdMillis() {
        return thresholdMillis;
    }

    public void thresholdMillis(long millis) {
        thresholdMillis = millis;
    }

    void add(RunningScript run) {
        all.add(run);
    }

    void remove(RunningScript run) {
        all.remove(run);
    }

    Stream<RunningScript> stream() {
        return all.stream();
    }

    @Override
    public Reply.@Nullable Failed refusal(Session session, CommandSpec command, Request request) {
        return thresholdMillis == 0 || all.isEmpty() || command.isServedWhileBusy(request)
                ? null
                : busyError(session).map(Reply.Failed::new).orElse(null);
    }

    /** Empty unless a run of the session's user has exceeded the threshold, and has not been killed. */
    Optional<String> busyError(Session session) {
        long thresholdNanos = TimeUnit.MILLISECONDS.toNanos(thresholdMillis);
        long nowNanos = session.nowNanos();
        return all.stream()
                .filter(run -> thresholdNanos > 0 && nowNanos - run.beganNanos() >= thresholdNanos)
                .filter(run -> run.killedBy() == null
                        && run.isNear(session)
                        && run.user().equals(ScriptRunner.userOf(session)))
                .findAny()
                .map(run -> "BUSY This node is busy running a script. You can only call "
                        + (run.isFunction() ? "FUNCTION" : "SCRIPT") + " KILL.");
    }
}
