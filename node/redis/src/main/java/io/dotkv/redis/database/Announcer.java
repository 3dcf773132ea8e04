package io.dotkv.redis.database;

import io.dotkv.redis.program.Announcement;
import io.dotkv.redis.program.ProgramEffect;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives out the announcements of a program whose changes are durable. An exception is only logged, because it can undo
 * nothing any more.
 */
final class Announcer {

    /** A large program pauses after so many bytes of notifications, so that the subscribers can keep up. */
    private static final long BURST_BYTES = 32 << 10;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int NOTIFICATION_BYTES = 128;

    private final Databases databases;
    private final Requester caller;
    private final Map<Announcement.Change, Requester> authors;
    private final Iterator<Announcement> rest;
    private final int copies;
    private final boolean isLarge;
    private Iterator<Announcement.Change> restOfChanges = Collections.emptyIterator();
    private long burstBytes;

    /** @param authors the clients of the changes that are not the caller's */
    Announcer(
            Databases databases,
            Requester caller,
            Map<Announcement.Change, Requester> authors,
            ProgramEffect.Announce announce,
            boolean isLarge) {
        this.databases = databases;
        this.caller = caller;
        this.authors = authors;
        this.rest = announce.announcements().iterator();
        this.copies = announce.copies();
        this.isLarge = isLarge;
    }

    /** The stage completes on any thread, and never fails. */
    CompletionStage<Void> run() {
        return Requester.repeat(() -> {
            while (restOfChanges.hasNext() || rest.hasNext()) {
                CompletionStage<?> wait = giveOut(restOfChanges.hasNext() ? restOfChanges.next() : rest.next());
                if (wait != null) {
                    return wait.handle((_, _) -> true);
                }
            }
            return CompletableFuture.completedFuture(false);
        });
    }

    /** Returns the stage that the next announcement has to wait for, or null. */
    private @Nullable CompletionStage<?> giveOut(Announcement announcement) {
        try {
            return switch (announcement) {
                case Announcement.Message(Supplier<CompletionStage<?>> send) -> send.get();
                case Announcement.Changes(List<Announcement.Change> all) -> {
                    restOfChanges = all.iterator();
                    yield null;
                }
                case Announcement.Change change -> {
                    databases.announce(authors.getOrDefault(change, caller), change, copies);
                    burstBytes += (long) change.events().size()
                            * (NOTIFICATION_BYTES + change.key().bytes().length());
                    yield isLarge && burstBytes >= BURST_BYTES ? pause() : null;
                }
            };
        } catch (RuntimeException e) {
            Errors.defect(e);
            return null;
        }
    }

    private CompletionStage<?> pause() {
        burstBytes = 0;
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        caller.scheduler().schedule(() -> paused.complete(true), PAUSE_NANOS);
        return databases.roomForNotifications(caller).thenCompose(_ -> paused);
    }
}
