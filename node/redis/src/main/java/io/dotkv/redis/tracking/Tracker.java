package io.dotkv.redis.tracking;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.session.CommandObserver.Source;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReadListener;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.tracking.TrackingMode.Choice;
import io.dotkv.replication.api.Access;
import io.dotkv.storage.api.RowListener.Notice;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one connection the invalidations for its client-side cache, while {@code CLIENT TRACKING} is on.
 *
 * <p>The node's {@link TrackingTable} records which connections get invalidations for which keys, and hears of the
 * changes at all nodes. A key enters the table before it is read, and leaves it when its invalidation is sent.
 * Invalidations wait while a command runs. If an invalidation overtook a reply with the old value, the client would
 * cache that value for ever.
 *
 * <p>On the session's scheduler, unless a method says otherwise.
 */
public final class Tracker implements ReadListener {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** This many bytes of invalidations may wait for the end of a command, even if their memory budget is exceeded. */
    private static final long SMALL_BYTES = 16 << 10;

    private static final Reply UNSERVED =
            Reply.Failed.notApplied("Tracking needs an answer of every live node, and one does not answer.");

    private final Session session;
    private final TrackingTable table;
    private final OwnWrites ownWrites;
    private TrackingMode mode;
    private Recipient recipient;

    /** Whether {@code CLIENT CACHING} has been sent for the next command. */
    private boolean isNextExcepted;

    private boolean isExcepted;
    private boolean isLookDue;
    private volatile boolean isLost;

    /** The tracker's lock guards this field and the next. */
    private Set<Stale> waiting = new LinkedHashSet<>();

    private long waitingBytes;

    /**
     * A key of which the client may have an outdated copy.
     *
     * @param change null if the table has dropped the key for lack of room
     * @param prefix the {@code BCAST} prefix that matches the key; null if the key is tracked because the client has
     *     read it
     */
    record Stale(
            Bytes name, @Nullable Notice change, @Nullable Bytes prefix) {
        static final Stale EVERYTHING = new Stale(Bytes.EMPTY, null, null);
    }

    /** Marks a session that already has the action which stops tracking at a reset. */
    private record EndsAtReset() {}

    private Tracker(Session session, TrackingTable table, TrackingMode mode, Recipient recipient) {
        this.session = session;
        this.table = table;
        this.mode = mode;
        this.recipient = recipient;
        this.ownWrites = new OwnWrites(table.ownWrites());
    }

    /** Null while the session does not track. */
    public static @Nullable Tracker of(Session session) {
        return (Tracker) session.reads();
    }

    /**
     * Begins to track, or changes the mode.
     *
     * @param target the session that gets the invalidations; with {@code REDIRECT}, that of another connection
     */
    public static CompletionStage<Reply> start(
            Session session, TrackingTable table, TrackingMode mode, Session target) {
        Recipient recipient = new Recipient(session, target, mode.redirect(), table.inboxes());
        Tracker running = of(session);
        if (running != null) {
            TrackingMode changed = mode.after(running.mode);
            table.join(running, changed.prefixes());
            running.mode = changed;
            running.recipient = recipient;
            running.attach();
            return CompletableFuture.completedFuture(Reply.OK);
        }
        var _ = session.state(EndsAtReset.class, () -> {
            session.onReset(() -> stop(session));
            return new EndsAtReset();
        });
        Tracker tracker = new Tracker(session, table, mode, recipient);
        table.join(tracker, mode.prefixes());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        tracker.awaitMembers(session.databases().deadlineNanos(), reply);
        return reply;
    }

    /**
     * Waits until all live members send their changes to this node, and tries again until the deadline. A node that has
     * just died counts as live for some seconds, and its clients connect to other nodes in just those seconds.
     */
    private void awaitMembers(long deadlineNanos, CompletableFuture<Reply> reply) {
        isLost = false;
        var _ = table.isServed()
                .thenAcceptAsync(
                        isServed -> {
                            var _ = take();
                            if (isServed && !isLost && !session.isClosed()) {
                                attach();
                                reply.complete(Reply.OK);
                            } else if (session.isClosed() || session.nowNanos() - deadlineNanos >= 0) {
                                leave();
                                reply.complete(UNSERVED);
                            } else {
                                var _ = session.scheduler()
                                        .schedule(() -> awaitMembers(deadlineNanos, reply), PAUSE_NANOS);
                            }
                        },
                        session.scheduler()::execute);
    }

    private void attach() {
        session.reads(this);
        session.caller().onDone(mode.skipsOwnWrites() ? ownWrites::note : null);
    }

    public static void stop(Session session) {
        Tracker running = of(session);
        if (running != null) {
            session.reads(null);
            session.caller().onDone(null);
            running.leave();
        }
    }

    private void leave() {
        table.leave(this);
        ownWrites.close();
        var _ = take();
    }

    public TrackingMode mode() {
        return mode;
    }

    public boolean isRedirectBroken() {
        return recipient.isBroken();
    }

    /** Reverses the rule of {@code OPTIN} or {@code OPTOUT} for the next command, transaction or script. */
    public void exceptNext() {
        isNextExcepted = true;
        isExcepted = true;
    }

    public boolean isNextExcepted() {
        return isNextExcepted;
    }

    @Override
    public void began(Source source, CommandSpec command, Request request) {
        if (source == Source.CLIENT) {
            isExcepted = isNextExcepted;
        }
        isNextExcepted &= command.name().equals("client") || command.name().equals("multi");
        if (isTracked() && command.has(CommandSpec.Flag.READONLY) && !command.has(CommandSpec.Flag.SCRIPT)) {
            command.keys().in(request).stream().filter(KeyNames::isValid).forEach(name -> table.remember(this, name));
        }
    }

    /** Whether the keys that the running command reads enter the table. */
    private boolean isTracked() {
        return switch (mode.choice()) {
            case ALL_READ -> true;
            case OPTIN -> isExcepted;
            case OPTOUT -> !isExcepted;
            case BCAST -> false;
        };
    }

    @Override
    public boolean followsCalls() {
        return isTracked() || mode.skipsOwnWrites();
    }

    /** Queues an invalidation. If memory is short, one invalidation of all keys replaces the queue. Any thread. */
    synchronized void offer(Stale stale) {
        if (waiting.isEmpty()) {
            session.scheduler().execute(this::look);
        }
        if (waitingBytes > SMALL_BYTES && table.inboxes().isExceeded()) {
            var _ = take();
            waiting.add(Stale.EVERYTHING);
        } else if (!waiting.contains(Stale.EVERYTHING) && waiting.add(stale)) {
            long bytes = 96L + stale.name.length() + (stale.change == null ? 0 : stale.change.sizeBytes());
            waitingBytes += bytes;
            table.inboxes().add(bytes);
        }
    }

    private synchronized Set<Stale> take() {
        if (waiting.isEmpty()) {
            return Set.of();
        }
        Set<Stale> taken = waiting;
        waiting = new LinkedHashSet<>();
        table.inboxes().release(waitingBytes);
        waitingBytes = 0;
        return taken;
    }

    /** Tells the tracker that invalidations may be missing. Any thread. */
    void lost() {
        isLost = true;
        session.scheduler().execute(this::look);
    }

    private void look() {
        if (!equals(session.reads())) {
            return;
        }
        if (isLost || !session.isRunning()) {
            answered();
            session.connection().flush();
        } else if (!isLookDue) {
            isLookDue = true;
            var _ = session.scheduler().schedule(this::lookAgain, PAUSE_NANOS);
        }
    }

    /**
     * Checks again whether the waiting invalidations can be sent. A blocked command may never end, so the invalidations
     * do not wait for it. Their keys stay in the table, since the command's reply is still to come.
     */
    private void lookAgain() {
        isLookDue = false;
        if (session.isBlocked()) {
            send(take(), false);
            session.connection().flush();
        } else {
            look();
        }
    }

    @Override
    public void answered() {
        if (isLost) {
            recipient.disconnect();
        } else {
            send(take(), true);
        }
    }

    private void send(Set<Stale> all, boolean forgets) {
        if (all.isEmpty()) {
            return;
        }
        if (all.contains(Stale.EVERYTHING)) {
            if (forgets) {
                table.forgetAll(this);
            }
            recipient.sendAll();
            return;
        }
        // As in Redis, a message has one key that was read, or all keys of one prefix.
        Map<Bytes, Set<Bytes>> messages = new LinkedHashMap<>();
        all.stream()
                .filter(this::isNews)
                .forEach(stale -> messages.computeIfAbsent(
                                Objects.requireNonNullElse(stale.prefix, stale.name), _ -> new LinkedHashSet<>())
                        .add(stale.name));
        for (Set<Bytes> names : messages.values()) {
            if (forgets && mode.choice() != Choice.BCAST) {
                names.forEach(name -> table.forget(this, name));
            }
            recipient.send(names);
        }
    }

    private boolean isNews(Stale stale) {
        Notice change = stale.change;
        return change == null
                || ((stale.prefix != null || table.has(this, stale.name))
                        && !(mode.skipsOwnWrites() && ownWrites.explain(change))
                        && session.context()
                                .caller()
                                .has(
                                        change.isStrict()
                                                ? Access.Role.READ.on(change.key())
                                                : Access.Role.READ.onStored(change.key())));
    }
}
