package io.dotkv.redis.tracking;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.Inbox;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.Set;

/** The connection that gets the invalidations of a tracking client: its own, or another one of the same node. */
final class Recipient {

    private static final Reply CHANNEL = Reply.text("__redis__:invalidate");

    /** The memory of a key or a message, beside its bytes. */
    private static final int KEY_BYTES = 32;

    private final Session tracking;
    private final Session target;
    private final long targetId;
    private final Inbox<Reply> inbox;
    private volatile boolean isBroken;

    Recipient(Session tracking, Session target, long targetId, ByteBudget room) {
        this.tracking = tracking;
        this.target = target;
        this.targetId = targetId;
        this.inbox = new Inbox<>(target, room, this::receive);
    }

    boolean isBroken() {
        return isBroken;
    }

    /** Invalidates all keys. On the scheduler of the tracking session. */
    void sendAll() {
        send(Reply.NIL, 0);
    }

    /** On the scheduler of the tracking session. */
    void send(Set<Bytes> keys) {
        send(
                Reply.array(keys.stream().map(Reply::of).toList()),
                keys.stream().mapToLong(key -> KEY_BYTES + key.length()).sum());
    }

    private void send(Reply message, long keyBytes) {
        if (target.equals(tracking)) {
            push(message);
        } else {
            inbox.add(message, KEY_BYTES + keyBytes);
        }
    }

    private void receive(List<Reply> messages) {
        if (!target.isEnding()) {
            messages.forEach(this::push);
            return;
        }
        isBroken = true;
        tracking.scheduler().execute(() -> {
            if (tracking.protocol() == 3 && tracking.reads() != null) {
                tracking.push(pushOf(Reply.text("tracking-redir-broken"), Reply.of(targetId)));
                tracking.connection().flush();
            }
        });
    }

    /** As in Redis, a client of RESP2 can take messages only while it is subscribed. */
    private void push(Reply keys) {
        if (!target.isAuthenticated()) {
            return;
        }
        if (target.protocol() == 3) {
            target.push(pushOf(Reply.text("invalidate"), keys));
        } else if (targetId != 0 && target.isSubscribed()) {
            target.push(pushOf(Reply.text("message"), CHANNEL, keys));
        }
    }

    private static Reply pushOf(Reply... items) {
        return new Reply.Items(Reply.Shape.PUSH, List.of(items));
    }

    /** Closes both connections, from which a client learns that its copies are worthless. */
    void disconnect() {
        target.scheduler().execute(target::disconnect);
        tracking.disconnect();
    }
}
