package io.dotkv.redis.forward;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.redis.database.ProgramReceipt;
import io.dotkv.redis.session.EndedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a forwarded program, at the node of its client. It puts the program's messages on this node's
 * {@link Bus}. A program that has published a message cannot run again, so those of a program with a ticket are held
 * back until its end, or until the home waits for them. Any thread.
 */
final class SentProgram {

    final ForwardedProgram program;

    /** Gets the commands that the home reports, on any thread and before the outcome. */
    final Consumer<EndedCall> onCall;

    /** Completes on any thread, and never fails. */
    final CompletableFuture<ProgramOutcome> outcome = new CompletableFuture<>();

    private final @Nullable Bus bus;
    private final List<ProgramReceipt.Message> heldBack = new ArrayList<>(0);

    /** Completes when the bus has room for more after the published messages. */
    private CompletableFuture<?> room = CompletableFuture.completedFuture(null);

    private int published;
    private boolean hasTicket;
    private boolean hasEnded;

    SentProgram(ForwardedProgram program, Consumer<EndedCall> onCall, @Nullable Bus bus) {
        this.program = program;
        this.onCall = onCall;
        this.bus = bus;
        this.hasTicket = program.ticket() != null;
    }

    /** Gives up the ticket. False if it is too late, since the search for its receipt may have begun. */
    synchronized boolean waive() {
        hasTicket &= hasEnded;
        return !hasEnded;
    }

    synchronized boolean hasTicket() {
        return hasTicket;
    }

    synchronized boolean hasPublished() {
        return published > 0;
    }

    /** The stage completes when the bus has room for more. */
    synchronized CompletionStage<?> relay(FromHome.Relayed message) {
        if (hasEnded || bus == null) {
            return room;
        } else if (message.topic().equals(Topic.MONITOR)) {
            bus.stream(message.topic(), message.payload());
        } else if (message.kind() == FromHome.Relayed.Kind.NOTIFICATION) {
            publishHeldBack();
            var _ = bus.publish(message.topic(), message.payload());
        } else {
            heldBack.add(new ProgramReceipt.Message(message.topic(), message.payload()));
            if (!hasTicket || message.kind() == FromHome.Relayed.Kind.AWAITED) {
                publishHeldBack();
            }
        }
        return room;
    }

    /** The stage completes when the bus has room after all messages so far, also those for which nobody waits. */
    CompletionStage<?> awaitRoom() {
        return bus == null ? CompletableFuture.completedFuture(true) : bus.room();
    }

    /**
     * Publishes all messages of a committed program that have not been published yet.
     *
     * @param ofReceipt its first messages, whether or not they have arrived on the stream
     */
    synchronized CompletableFuture<?> publishRest(List<ProgramReceipt.Message> ofReceipt) {
        heldBack.addAll(ofReceipt.subList(Math.min(published + heldBack.size(), ofReceipt.size()), ofReceipt.size()));
        publishHeldBack();
        return room;
    }

    private void publishHeldBack() {
        if (bus != null) {
            for (ProgramReceipt.Message message : heldBack) {
                CompletableFuture<?> next =
                        bus.publishAccepted(message.topic(), message.payload()).room();
                room = room.isDone() ? next : CompletableFuture.allOf(room, next);
            }
        }
        published += heldBack.size();
        heldBack.clear();
    }

    void end(ProgramOutcome how) {
        synchronized (this) {
            hasEnded = true;
        }
        if (how instanceof ProgramOutcome.Done) {
            var _ = publishRest(List.of()).thenRun(() -> outcome.complete(how));
        } else {
            outcome.complete(how);
        }
    }
}
