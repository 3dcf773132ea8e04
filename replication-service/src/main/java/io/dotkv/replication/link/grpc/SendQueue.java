package io.dotkv.replication.link.grpc;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.LinkMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The messages that wait for the stream to one member. Heartbeats and answers go before deltas, so that a full link
 * does not look like a broken one. A message that does not fit, or that has waited for a second, is dropped.
 *
 * <p>Any thread.
 */
final class SendQueue {

    static final long MAX_WAIT_NANOS = 1_000_000_000L;

    private static final long BATCH_BYTES = 128 << 10;
    private static final long ITEM_BYTES = 128;

    private final Lane small;
    private final Lane deltas;

    private record Waiting(LinkMessage message, long sizeBytes, long sinceNanos) {}

    private static final class Lane {
        private final Deque<Waiting> queue = new ArrayDeque<>();
        private final ByteBudget budget;

        Lane(long maxBytes) {
            this.budget = new ByteBudget(maxBytes);
        }

        LinkMessage remove() {
            Waiting first = queue.removeFirst();
            budget.release(first.sizeBytes);
            return first.message;
        }

        void dropOld(long nowNanos) {
            while (!queue.isEmpty() && nowNanos - queue.getFirst().sinceNanos > MAX_WAIT_NANOS) {
                remove();
            }
        }
    }

    /** @param maxBytes for the deltas. The other messages have a quarter as much */
    SendQueue(long maxBytes) {
        this.small = new Lane(maxBytes / 4);
        this.deltas = new Lane(maxBytes);
    }

    synchronized void add(LinkMessage message, long nowNanos) {
        dropOld(nowNanos);
        Lane lane = message instanceof LinkMessage.Deltas ? deltas : small;
        long sizeBytes = sizeOf(message);
        if (lane.budget.tryTake(sizeBytes, 0)) {
            lane.queue.addLast(new Waiting(message, sizeBytes, nowNanos));
        }
    }

    /** Removes the messages of the next batch; none if nothing waits. A large message has a batch of its own. */
    synchronized List<LinkMessage> take(long nowNanos) {
        dropOld(nowNanos);
        List<LinkMessage> batch = new ArrayList<>();
        long sizeBytes = 0;
        for (Lane lane : List.of(small, deltas)) {
            while (!lane.queue.isEmpty()
                    && (batch.isEmpty() || sizeBytes + lane.queue.getFirst().sizeBytes <= BATCH_BYTES)) {
                sizeBytes += lane.queue.getFirst().sizeBytes;
                batch.add(lane.remove());
            }
        }
        return batch;
    }

    private void dropOld(long nowNanos) {
        small.dropOld(nowNanos);
        deltas.dropOld(nowNanos);
    }

    private static long sizeOf(LinkMessage message) {
        return switch (message) {
            case LinkMessage.Deltas(List<LinkMessage.Relayed> all) ->
                all.stream()
                        .mapToLong(each -> ITEM_BYTES + each.delta().weightBytes())
                        .sum();
            case LinkMessage.Confirmations(List<LinkMessage.Answer> answers) -> ITEM_BYTES * answers.size();
            case LinkMessage.Beat _, LinkMessage.PullHint _ -> ITEM_BYTES;
        };
    }
}
