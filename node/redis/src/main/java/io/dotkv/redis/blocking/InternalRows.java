package io.dotkv.redis.blocking;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.database.Databases;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.storage.api.Mutation;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes rows with reserved keys, at the level and with the deadline of Redis commands. A call that may have
 * failed gives nothing. Any thread.
 */
final class InternalRows {
    /** The context of the commands that a node runs in no user's name. */
    static final RequestContext OWN =
            new RequestContext(Principal.ANONYMOUS, () -> "this node", "redis", "redis", TraceContext.NONE);

    private static final int PAGE_ROWS = 1_000;

    private final Replication rows;
    private final Databases databases;
    private final String writer;
    private final AtomicLong writes = new AtomicLong();

    /** @param writer begins the ids of the writes, so no other process may have it */
    InternalRows(Replication rows, Databases databases, String writer) {
        this.rows = rows;
        this.databases = databases;
        this.writer = writer;
    }

    /** @param seen what the answer has to cover */
    CompletionStage<Optional<PlainValues>> read(Key row, Optional<ContextToken> seen) {
        return rows.read(new Operation.Read(row, databases.settings().level(), seen, false, databases.deadlineNanos()))
                .thenApply(InternalRows::ifDone);
    }

    CompletionStage<Optional<ScanPage>> scan(Bytes prefix, Optional<PageToken> page) {
        return page(prefix, page).thenApply(InternalRows::ifDone);
    }

    /** As {@link #scan}, but tells why it has failed. */
    CompletionStage<Result<ScanPage>> page(Bytes prefix, Optional<PageToken> page) {
        return rows.scan(new Operation.Scan(
                prefix,
                page,
                PAGE_ROWS,
                databases.settings().level(),
                Portion.USUAL_BYTES,
                false,
                databases.deadlineNanos()));
    }

    /**
     * Replaces the values that a context covers, and gives the context of the write.
     *
     * @param expiresMillis the wall time; 0 for never
     */
    CompletionStage<Optional<ContextToken>> write(
            Key row, @Nullable Bytes value, Optional<ContextToken> context, long expiresMillis) {
        Mutation<ContextToken> change =
                new Mutation.Replace<>(Optional.ofNullable(value), context, expiresMillis, Mutation.Expected.ANYTHING);
        String id = writer + "/" + writes.incrementAndGet();
        return rows.write(new Operation.Write(row, change, databases.settings().level(), id, databases.deadlineNanos()))
                .thenApply(result -> ifDone(result).map(AppliedWrite::context));
    }

    CompletionStage<Void> delete(Key row, ContextToken context) {
        return write(row, null, Optional.of(context), 0).thenAccept(_ -> {});
    }

    private static <T> Optional<T> ifDone(Result<T> result) {
        return result instanceof Result.Done<T>(T value) ? Optional.of(value) : Optional.empty();
    }
}
