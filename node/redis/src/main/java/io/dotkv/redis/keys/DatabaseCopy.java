package io.dotkv.redis.keys;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.KeyPair;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One {@code COPY} or {@code MOVE} between two databases. It is one program if its keys {@linkplain
 * KeyPair#canShareProgram can share one}. Otherwise it runs as two nested programs, one in each database. The
 * outer program is always in an available database, where it latches its key. If both databases are available, the
 * outer program is in the one with the lower number, so two moves never wait for each other in a cycle.
 *
 * <p>An inner program in the strict database runs again after a conflict. If that database has the source, the earlier
 * run may have written the target already. The next run replaces that copy, or deletes it if the source is gone.
 * Meanwhile the outer program's latch on the target keeps other clients from seeing the copy.
 *
 * <p>The source is never deleted before the copy is durable, so a fault cannot lose both keys.
 */
final class DatabaseCopy {
    private static final Reply DONE = Reply.of(1);

    enum Mode {
        COPY,
        REPLACE,
        MOVE
    }

    record Location(int database, Key key) {}

    private final Session session;
    private final Location source;
    private final Location target;
    private final Mode mode;
    private boolean hasWritten;
    private boolean isCopyDurable;

    /** Deletes the source of a move, once the source is copied. */
    private @Nullable Command delete;

    DatabaseCopy(Session session, Location source, Location target, Mode mode) {
        this.session = session;
        this.source = source;
        this.target = target;
        this.mode = mode;
    }

    CompletionStage<Reply> run() {
        Requester caller = session.caller();
        KeyPair pair = new KeyPair(
                session.databases(),
                caller,
                new Requester.Place(source.database, source.key.bytes()),
                new Requester.Place(target.database, target.key.bytes()));
        return caller.require(
                        mode == Mode.MOVE ? Access.Role.READ_WRITE : Access.Role.READ,
                        source.database,
                        List.of(KeyNames.nameOf(source.key)))
                .thenCompose(_ ->
                        caller.require(Access.Role.READ_WRITE, target.database, List.of(KeyNames.nameOf(target.key))))
                .thenCompose(_ -> pair.canShareProgram() ? runAsOne(pair) : runNested());
    }

    /** If a database begins to change its region just before the program, nested programs wait for that. */
    private CompletionStage<Reply> runAsOne(KeyPair pair) {
        return pair.run(this::attempt)
                .thenCompose(reply -> Reply.hasCause(reply, Reply.Cause.NOT_APPLIED) && !pair.canShareProgram()
                        ? runNested()
                        : CompletableFuture.completedFuture(reply));
    }

    /** One run of a program in both databases. It runs again only if it has left nothing. */
    private CompletionStage<Reply> attempt(Keyspace from, Keyspace to) {
        from.stepsOf(name());
        return copy(from, to, to::barrier).thenCompose(reply -> finish(reply, from));
    }

    private String name() {
        return mode == Mode.MOVE ? "move" : "copy";
    }

    private CompletionStage<Reply> runNested() {
        Requester caller = session.caller();
        // One of the two programs would run again after the other has written.
        caller.room().neverGiveWay();
        boolean isSourceOuter = !caller.isStrict(source.database)
                && (caller.isStrict(target.database) || source.database < target.database);
        CompletionStage<Reply> ended = isSourceOuter
                ? in(source, from -> in(target, to -> copy(from, to)).thenCompose(reply -> finish(reply, from)))
                : in(target, to -> in(source, from -> copy(from, to).thenCompose(reply -> finish(reply, from))));
        return ended.thenApply(reply -> hasWritten ? Errors.partly(reply) : reply);
    }

    private CompletionStage<Reply> in(Location location, KeyProgram program) {
        Scope scope = new Scope(List.of(location.key.bytes()), false, mode == Mode.MOVE || location.equals(target));
        return session.databases().get(location.database).run(session.caller(), scope, keyspace -> {
            keyspace.stepsOf(name());
            return program.run(keyspace);
        });
    }

    private CompletionStage<Reply> copy(Keyspace from, Keyspace to) {
        if (isCopyDurable && !from.isTentative()) {
            // A fault has made the source's program begin again, which would take the copy for another client's key.
            return CompletableFuture.completedFuture(
                    Reply.Failed.unknown("The key was copied, and a fault has then ended the command."));
        }
        return copy(from, to, () -> to.commitSoFar().thenRun(() -> isCopyDurable = !to.isTentative()));
    }

    /** @param secure makes sure that no later change survives a fault without the copy */
    private CompletionStage<Reply> copy(Keyspace from, Keyspace to, Supplier<CompletionStage<Void>> secure) {
        boolean holdsOwnCopy = hasWritten && from.isTentative();
        return describe(source, from)
                .thenCompose(original -> describe(target, to).thenCompose(present -> {
                    if (original.kind() == null && holdsOwnCopy) {
                        return to.require(Command.of(Verbs.DEL, target.key)).thenApply(_ -> Reply.of(0));
                    } else if (original.kind() == null
                            || (present.kind() != null && mode != Mode.REPLACE && !holdsOwnCopy)) {
                        return ReplyParts.done(0);
                    }
                    CompletionStage<Void> checked = mode == Mode.MOVE
                            ? CopyCommands.requireOneKind(original, from)
                            : CompletableFuture.completedFuture(null);
                    return checked.thenCompose(_ -> {
                                hasWritten = true;
                                return mode == Mode.MOVE
                                        ? CopyCommands.copyToMove(original, from, target.key, to)
                                                .thenAccept(command -> delete = command)
                                        : CopyCommands.copyAll(original, from, target.key, to)
                                                .thenAccept(_ -> {});
                            })
                            .thenCompose(_ -> secure.get())
                            .thenApply(_ -> DONE);
                }));
    }

    private static CompletionStage<Described> describe(Location location, Keyspace keyspace) {
        return Described.all(List.of(location.key.bytes()), keyspace).thenApply(List::getFirst);
    }

    private CompletionStage<Reply> finish(Reply copied, Keyspace from) {
        return mode == Mode.MOVE && copied.equals(DONE)
                ? from.require(Objects.requireNonNull(delete)).thenApply(_ -> DONE)
                : CompletableFuture.completedFuture(copied);
    }
}
