package io.dotkv.redis.transaction;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.MemoryValue;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Queueing;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests between {@code MULTI} and {@code EXEC}. After one was refused, none runs. */
final class QueuedRequests implements Queueing {

    private static final long MAX_BYTES = 64 << 20;
    private static final Reply QUEUED = new Reply.Status("QUEUED");

    private final Session session;
    private final List<Queued> queued = new ArrayList<>();
    private long sizeBytes;
    private boolean isSpoiled;

    record Queued(CommandSpec command, Request request) {

        /** Those of its keys that are valid. The others make it fail by itself. */
        Stream<Bytes> keys() {
            return command.keys().in(request).stream().filter(KeyNames::isValid);
        }
    }

    QueuedRequests(Session session) {
        this.session = session;
    }

    @Override
    public Reply add(CommandSpec command, Request request) {
        if (sizeBytes + request.sizeBytes() > MAX_BYTES) {
            return refused(command, new Reply.Failed("ERR a transaction has at most 64 MiB of commands"));
        }
        if (session.isDatabaseFull() && canCreateKey(new Queued(command, request))) {
            return refused(command, Reply.OOM);
        }
        if (!isSpoiled) {
            queued.add(new Queued(command, request));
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

    /** Whether the database has become too full for one of the requests. */
    boolean lacksRoom() {
        return session.isDatabaseFull() && queued.stream().anyMatch(this::canCreateKey);
    }

    /** Tries a command on an absent key in memory. */
    private boolean canCreateKey(Queued each) {
        Command command = each.command.onOneKey(each.request);
        Databases databases = session.databases();
        return command != null
                && command.verb().writes()
                && new MemoryValue()
                                .run(
                                        command,
                                        databases.clock().wallMillis(),
                                        new CommandId(1, 1),
                                        databases.settings().maxValueBytes())
                                .effect()
                        == Executed.Effect.CHANGED;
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
