package io.dotkv.storage.hold;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Claim;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The {@linkplain Claim claims} on the elements of a replica, and the commands that wait for their end. Claims are only
 * in memory, and expire after the same time as a latch that is not renewed.
 *
 * <p>No command sees a claimed element: further claims skip it, replies with a size are corrected, and all other
 * commands wait. While a command waits, the key gets no new claim.
 *
 * <p>Any thread.
 */
public final class Claims {
    /** The most claims on one key. They are limited because each new claim has to skip the elements of the others. */
    private static final int MAX_OF_KEY = 64;

    private static final long MAX_BYTES = 2 << 20;
    private static final int OVERHEAD_BYTES = 256;
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(Requests.Execute.LATCH_MILLIS);

    private record Held(Claim claim, long bytes, long untilNanos) {}

    private record OfKey(LinkedHashMap<Bytes, Held> byToken, List<Runnable> waiting) {
        List<Claim> claims() {
            return byToken.sequencedValues().stream().map(Held::claim).toList();
        }
    }

    private final ConcurrentSkipListMap<Key, OfKey> byKey = new ConcurrentSkipListMap<>();
    private long bytes;
    private volatile long taken;

    long taken() {
        return taken;
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    public boolean has(Key key) {
        return byKey.containsKey(key);
    }

    /** Whether a command has to wait for the end of the claims on its key. */
    synchronized boolean block(Command command) {
        OfKey all = byKey.get(command.key());
        if (all == null || Claim.isEndedBy(command)) {
            return false;
        }
        return (Claim.isTakenBy(command) && (!all.waiting.isEmpty() || all.byToken.size() >= MAX_OF_KEY))
                || !all.claims().stream().allMatch(claim -> claim.commutesWith(command));
    }

    /**
     * Lets a task wait for the claims on a key. The task is woken when all of them have ended, and at the next
     * {@link #endDue} at the latest.
     */
    Blocker blocker(Key key) {
        return task -> await(key, task);
    }

    private synchronized void await(Key key, Runnable task) {
        OfKey all = byKey.get(key);
        if (all == null) {
            task.run();
        } else {
            all.waiting.add(task);
        }
    }

    /**
     * Adapts a command to the present claims. A command that takes a claim is made to skip the claimed elements.
     *
     * <p>A command that ends a claim names the elements to remove. This replica may not have that claim, for example
     * because it has expired. The command then still removes elements of a list, because each push gives its element a
     * unique id, by which the command names it. But the command removes no member of a sorted set, because a client may
     * have added that member again.
     *
     * @throws NotServedException if there is no room for another claim
     */
    public synchronized Command prepare(Command command) {
        if (Claim.isTakenBy(command)) {
            if (bytes >= MAX_BYTES) {
                throw new NotServedException(Refusal.Reason.OVERLOADED, "blocking pops have claimed too many elements");
            }
            // A retry takes the place of its first attempt.
            end(command.key(), Claim.tokenOf(command));
            OfKey others = byKey.get(command.key());
            return others == null ? command : Claim.passing(command, others.claims());
        } else if (Claim.isEndedBy(command)) {
            OfKey all = byKey.get(command.key());
            return all != null && all.byToken.containsKey(Claim.tokenOf(command))
                    ? command
                    : Claim.withoutClaim(command);
        }
        return command;
    }

    /** Notes the claim that a command has made or ended. */
    public synchronized void ran(Command command, Reply reply, long nowNanos) {
        if (Claim.isTakenBy(command)) {
            Claim made = Claim.madeBy(command, reply);
            if (made != null && !made.removal().names().isEmpty()) {
                add(command.key(), made, nowNanos);
            }
        } else if (Claim.isEndedBy(command)) {
            end(command.key(), Claim.tokenOf(command));
        }
    }

    /** Subtracts the claimed elements from a reply that is a size. */
    public synchronized Reply corrected(Command command, Reply reply) {
        OfKey all = byKey.get(command.key());
        if (all == null || Claim.isEndedBy(command) || !(reply instanceof Reply.Int(long size))) {
            return reply;
        }
        long claimed = all.claims().stream()
                .mapToLong(claim -> claim.removal().names().size())
                .sum();
        // The command is LLEN or ZCARD, which have no arguments besides the key, or a push, whose arguments are the
        // pushed elements. The list has at least those elements. The subtraction can give less if a pop in another
        // region has already removed a claimed element.
        return Reply.of(Math.max(command.arguments().size(), size - claimed));
    }

    private synchronized void add(Key key, Claim claim, long nowNanos) {
        long held = OVERHEAD_BYTES + claim.carriedOut(key).sizeBytes();
        bytes += held;
        byKey.computeIfAbsent(key, _ -> new OfKey(new LinkedHashMap<>(), new ArrayList<>(0)))
                .byToken
                .put(claim.token(), new Held(claim.withoutReply(), held, nowNanos + LEASE_NANOS));
        taken = taken + 1;
    }

    private void end(Key key, Bytes token) {
        OfKey all = byKey.get(key);
        Held ended = all == null ? null : all.byToken.remove(token);
        if (all != null && ended != null) {
            bytes -= ended.bytes;
            if (all.byToken.isEmpty()) {
                byKey.remove(key);
                all.waiting.forEach(Runnable::run);
            }
        }
    }

    /** Ends the claims whose time has passed, and wakes all waiting tasks, so that each sees its own deadline. */
    void endDue(long nowNanos) {
        end(held -> nowNanos - held.untilNanos >= 0);
    }

    void endAll() {
        end(_ -> true);
    }

    private synchronized void end(Predicate<Held> isOver) {
        for (Key key : byKey.navigableKeySet()) {
            OfKey all = Objects.requireNonNull(byKey.get(key));
            List<Runnable> woken = List.copyOf(all.waiting);
            all.waiting.clear();
            List.copyOf(all.byToken.sequencedValues()).stream()
                    .filter(isOver)
                    .forEach(held -> end(key, held.claim.token()));
            woken.forEach(Runnable::run);
        }
    }
}
