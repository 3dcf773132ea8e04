package io.dotkv.redis.transaction;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Queueing;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests between {@code MULTI} and {@code EXEC}. If one request is refused, none of them runs. */
final class QueuedRequests implements Queueing {

    private static final long MAX_BYTES = 64 << 20;
    private static final Reply QUEUED = new Reply.Status("QUEUED");

    private final Session session;
    private final List<Queued> queued = new ArrayList<>();

    /** The database of the next request. */
    private int selected;

    private long sizeBytes;
    private boolean isSpoiled;

    QueuedRequests(Session session) {
        this.session = session;
        this.selected = session.database();
    }

    @Override
    public Reply add(CommandSpec command, Request request) {
        if (sizeBytes + request.sizeBytes() > MAX_BYTES) {
            return refused(
                    command,
                    new Reply.Failed(
                            "ERR a transaction has at most 64 MiB of commands; split it, or send a pipeline without MULTI"));
        }
        Queued next;
        try {
            next = Queued.of(command, request, selected, session.databases());
        } catch (CommandException e) {
            return refused(command, e.reply());
        }
        if (lacksRoom(next)) {
            return refused(command, Reply.OOM);
        }
        selected = next.selectedAfter();
        if (!isSpoiled) {
            queued.add(next);
            sizeBytes += request.sizeBytes();
        }
        return QUEUED;
    }

    @Override
    public Reply refused(@Nullable CommandSpec command, Reply.Failed refusal) {
        isSpoiled = true;
        queued.clear();
        sizeBytes = 0;
        if (command == null || !command.name().equals("exec")) {
            return refusal;
        }
        session.queueing(null);
        WatchedKeys.of(session).clear();
        return new Reply.Failed(
                "EXECABORT Transaction discarded because of: " + refusal.text().replaceFirst("^ERR ", ""));
    }

    /** Whether a database has become too full for one of the requests. */
    boolean lacksRoom() {
        return queued.stream().anyMatch(this::lacksRoom);
    }

    private boolean lacksRoom(Queued each) {
        Command command = session.isFull(each.database()) ? each.command().onOneKey(each.request()) : null;
        return command != null
                && command.verb().writes()
                && session.databases().tryOnAbsentKey(command).effect() == Executed.Effect.CHANGED;
    }

    boolean isSpoiled() {
        return isSpoiled;
    }

    List<Queued> all() {
        return queued;
    }

    @Override
    public int size() {
        return queued.size();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }
}
