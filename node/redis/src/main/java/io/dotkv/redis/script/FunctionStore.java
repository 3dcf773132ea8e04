package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.FunctionCatalog.Declaration;
import io.dotkv.replication.api.FunctionCatalog.Library;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Group;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link FunctionCatalog} as one node reads and changes it. A node trusts its copy for a lease from the beginning
 * of the read, and a change replies only a lease after its commit. So after the reply no node runs the old code, except
 * one whose reads fail, which goes on with its last copy. With regions, only a change reads from a majority of all, so
 * a region runs the old code until the change has reached it. Any thread; a stage completes on the scheduler of its
 * session.
 */
final class FunctionStore {

    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A little longer than the lease, for clocks that run at different rates. */
    private static final long WAIT_NANOS = LEASE_NANOS + LEASE_NANOS / 50;

    /** How long calls wait for a read if there is a copy. For twice as long after a failure, they do not wait. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private @Nullable Copy copy;
    private Optional<Group.Entry> source = Optional.empty();
    private long trustedUntilNanos;
    private long cutOffUntilNanos;
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(null);

    /**
     * One version of the catalog.
     *
     * @param seenNanos when this node first saw the version, which is after its commit
     * @param callees by the name of the function in any case
     */
    record Copy(long version, long seenNanos, FunctionCatalog catalog, Map<String, ScriptRunner.Callee> callees) {}

    /** The copy for a call. Calls that arrive together share a read. */
    CompletionStage<Copy> current(Session session) {
        return current(session, elapsedNanos(session));
    }

    private CompletionStage<Copy> current(Session session, long askedNanos) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        Copy last;
        boolean isCutOff;
        synchronized (this) {
            last = copy;
            isCutOff = askedNanos - cutOffUntilNanos < 0;
            if (last != null && (askedNanos - trustedUntilNanos < 0 || (isCutOff && !refresh.isDone()))) {
                return CompletableFuture.completedFuture(last);
            } else if (last != null && refresh.isDone()) {
                refresh = own;
            } else if (last != null && elapsedNanos(session) - askedNanos < PATIENCE_NANOS) {
                return refresh.thenComposeAsync(_ -> current(session, askedNanos), session.scheduler()::execute);
            }
        }
        if (last == null) {
            return read(session);
        }
        CompletionStage<Copy> refreshed = CompletableFuture.completedFuture(session)
                .thenCompose(this::refresh)
                .whenComplete((_, _) -> own.complete(null));
        return isCutOff ? CompletableFuture.completedFuture(last) : refreshed;
    }

    /** A lease also ends while the machine sleeps. */
    private static long elapsedNanos(Session session) {
        return session.databases().clock().elapsedNanos();
    }

    private CompletionStage<Copy> refresh(Session session) {
        return read(session, true, session.nowNanos() + PATIENCE_NANOS)
                .thenApply(result -> result instanceof Result.Failed<Copy> failed && isOutage(failed.failure())
                        ? cutOff(elapsedNanos(session))
                        : Errors.orThrow(result));
    }

    /** The refusal of one user must not make the node run old code for others. */
    private static boolean isOutage(Failure failure) {
        return switch (failure.code()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, ABORTED -> true;
            case UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    INVALID_ARGUMENT,
                    INTERNAL -> false;
        };
    }

    private synchronized Copy cutOff(long nowNanos) {
        trustedUntilNanos = nowNanos + LEASE_NANOS;
        cutOffUntilNanos = nowNanos + 2 * PATIENCE_NANOS;
        return Objects.requireNonNull(copy);
    }

    /** Reads the catalog from a majority: that of the own region, if there are regions. */
    CompletionStage<Copy> read(Session session) {
        return read(session, true, session.databases().deadlineNanos()).thenApply(Errors::orThrow);
    }

    private CompletionStage<Result<Copy>> read(Session session, boolean isLocal, long deadlineNanos) {
        long beganNanos = elapsedNanos(session);
        return session.execute(new StrictOperation.ReadFunctions(ScriptRunner.roleOf(session), isLocal, deadlineNanos))
                .thenApply(result -> result instanceof Result.Failed<?> failed
                        ? new Result.NotApplied<>(failed.failure())
                        : result.map(entry -> keep(entry.value(), beganNanos, session.nowNanos())));
    }

    /** A late answer can replace a newer copy. It brings its own lease, which ends before the newer change replies. */
    private synchronized Copy keep(Optional<Group.Entry> stored, long beganNanos, long nowNanos) {
        long version = stored.map(Group.Entry::version).orElse(0L);
        // Every empty catalog has the version 0, so that version may be a new one. A region can also have shown a
        // proposal that was never chosen, and whose version another one has got.
        if (copy == null || version == 0 || !stored.equals(source)) {
            try {
                FunctionCatalog catalog = FunctionCatalog.decode(stored);
                copy = new Copy(version, nowNanos, catalog, calleesOf(catalog));
                source = stored;
            } catch (MalformedException e) {
                throw new CommandException("ERR " + e.getMessage());
            }
        }
        trustedUntilNanos = beganNanos + LEASE_NANOS;
        cutOffUntilNanos = beganNanos;
        return copy;
    }

    private static Map<String, ScriptRunner.Callee> calleesOf(FunctionCatalog catalog) {
        Map<String, ScriptRunner.Callee> callees = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Library library : catalog.libraries()) {
            LuaScript script = LuaScript.ofLibrary(library.source());
            for (Declaration each : library.functions()) {
                callees.put(each.name(), new ScriptRunner.Callee(script, each.name(), ScriptMode.of(each.flags())));
            }
        }
        return callees;
    }

    /**
     * @param edit may refuse with a {@link CommandException}, and runs again after a concurrent change
     * @param onCommit runs if the catalog has changed, a lease before the reply
     */
    CompletionStage<Reply> change(Session session, UnaryOperator<FunctionCatalog> edit, Runnable onCommit) {
        return change(session, edit, onCommit, session.databases().deadlineNanos());
    }

    private CompletionStage<Reply> change(
            Session session, UnaryOperator<FunctionCatalog> edit, Runnable onCommit, long deadlineNanos) {
        return read(session, false, deadlineNanos).thenApply(Errors::orThrow).thenCompose(before -> {
            FunctionCatalog after;
            try {
                after = checked(edit.apply(before.catalog()));
            } catch (CommandException refusal) {
                // A client that is told that its library exists goes on to call it, through any node.
                return afterLease(session, before.seenNanos(), refusal.reply());
            }
            return after.equals(before.catalog())
                    ? afterLease(session, before.seenNanos(), Reply.OK)
                    : session.execute(new StrictOperation.WriteFunctions(after, before.version(), deadlineNanos))
                            .thenCompose(written -> Errors.orThrow(written)
                                    ? committed(session, onCommit)
                                    : change(session, edit, onCommit, deadlineNanos));
        });
    }

    /** Renews the copy during the wait, so that this node has the change even if it is cut off next. */
    private CompletionStage<Reply> committed(Session session, Runnable onCommit) {
        onCommit.run();
        long nowNanos = session.nowNanos();
        return read(session, false, nowNanos + PATIENCE_NANOS)
                .thenCompose(_ -> afterLease(session, nowNanos, Reply.OK));
    }

    /** @throws CommandException if a cluster cannot hold the catalog */
    static FunctionCatalog checked(FunctionCatalog catalog) {
        catalog.problem().ifPresent(problem -> {
            throw new CommandException("ERR " + problem);
        });
        return catalog;
    }

    private static CompletionStage<Reply> afterLease(Session session, long sinceNanos, Reply reply) {
        long leftNanos = sinceNanos + WAIT_NANOS - session.nowNanos();
        CompletableFuture<Reply> waited = new CompletableFuture<>();
        var _ = session.scheduler().schedule(() -> waited.complete(reply), Math.max(0, leftNanos));
        return waited;
    }
}
