package io.dotkv.storage.grpc.exchange;

import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Partitioning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The streams to one storage. All calls on a single key use the stream of its partition, so they arrive in the order in
 * which they were sent: deltas in the order of their dots, and a read after the write that preceded it. The storage
 * counts as reachable only while all streams are established.
 *
 * <p>Commands on several keys take the stream of the first key. They read only the replicas of this storage, so they
 * must not overtake a delta for another of their keys, whose write a quorum of other replicas may have acknowledged. So
 * the commands wait for the answers to such deltas.
 *
 * <p>The calls that decide batches have a stream of their own. A server stops reading a stream that has too many calls
 * in work, and commands and reads stay in work until a batch is decided.
 *
 * <p>Any thread.
 */
public final class ExchangeLinks {
    /** Hashes a key to a slot of {@link #unanswered}. The element rows of a collection get the slot of their key. */
    private static final Partitioning SLOTS = new Partitioning(8192);

    private final List<ExchangeLink> links;
    private final ExchangeLink ofBatches;
    private final List<ExchangeLink> allLinks;
    private final Supplier<Partitioning> partitioning;
    private final ExchangePorts ports;
    /**
     * For each stream and slot, the future answer to the last delta; null once it has come. That answer shows that all
     * earlier deltas of the stream have arrived too.
     */
    private final AtomicReferenceArray<@Nullable CompletableFuture<?>> unanswered;

    /** Begins to connect. */
    public ExchangeLinks(String peer, ExchangeRoutes routes, ExchangeSettings settings) {
        links = routes.connections().stream()
                .map(route -> new ExchangeLink(peer, route.channel(), route.ports(), settings))
                .toList();
        partitioning = routes.partitioning();
        ports = routes.connections().getFirst().ports();
        unanswered = new AtomicReferenceArray<>(links.size() > 1 ? links.size() * SLOTS.partitions() : 0);
        ofBatches = routes.hasBatchStream()
                ? new ExchangeLink(peer, routes.connections().getFirst().channel(), ports, settings)
                : links.getFirst();
        allLinks =
                Stream.concat(links.stream(), Stream.of(ofBatches)).distinct().toList();
        allLinks.forEach(ExchangeLink::start);
    }

    public <C extends PendingCall> C send(Key key, C call) {
        links.get(streamOf(key)).send(call);
        return call;
    }

    /** Sends a delta, and remembers it until its answer comes, so that commands can wait for it. */
    public <T> SingleCall<?, T> sendDelta(Key key, SingleCall<?, T> call) {
        int stream = streamOf(key);
        if (links.size() > 1) {
            int slot = slotOf(stream, key);
            CompletableFuture<?> answer = call.answer().toCompletableFuture();
            unanswered.set(slot, answer);
            var _ = answer.thenRun(() -> unanswered.compareAndSet(slot, answer, null));
        }
        links.get(stream).send(call);
        return call;
    }

    /** Sends a call with the deltas of several partitions, and returns it. All such calls arrive in order. */
    public <C extends PendingCall> C sendPacked(C call) {
        links.getFirst().send(call);
        return call;
    }

    /** Sends a call about batches. Those that carry no segments, and wait for no decision, arrive in order. */
    public <R> SingleCall<?, R> sendBatch(BatchCall<R> request) {
        SingleCall<?, R> call = PendingCall.batch(request);
        if (request instanceof BatchCall.CommitProgram commit) {
            return send(commit.program().key(), call);
        } else if (request instanceof BatchCall.SpillProgram spill) {
            return send(spill.program().key(), call);
        }
        boolean isSlow = request instanceof BatchCall.FindReceipt
                || request instanceof BatchCall.FetchSegments
                || request instanceof BatchCall.StoreSegments;
        (isSlow ? links.getFirst() : ofBatches).send(call);
        return call;
    }

    /** Sends commands once the deltas that other streams carry for their keys are answered. */
    public <C extends PendingCall> C sendCommands(List<? extends KeyRequest> commands, C call) {
        int stream = streamOf(commands.getFirst().key());
        List<CompletableFuture<?>> ahead = links.size() > 1 ? deltasBeside(stream, commands) : List.of();
        if (ahead.isEmpty()) {
            links.get(stream).send(call);
            return call;
        }
        CompletableFuture<?> free = CompletableFuture.allOf(ahead.toArray(CompletableFuture<?>[]::new));
        // At its deadline, the call stops waiting and goes to the link, which refuses it.
        var timer = ports.scheduler()
                .schedule(
                        () -> free.cancel(false),
                        Math.max(0, call.deadlineNanos() - ports.clock().monotonicNanos()));
        var _ = free.whenComplete((_, _) -> {
            timer.cancel();
            links.get(stream).send(call);
        });
        return call;
    }

    private List<CompletableFuture<?>> deltasBeside(int stream, List<? extends KeyRequest> commands) {
        List<CompletableFuture<?>> found = new ArrayList<>();
        for (KeyRequest command : commands.subList(1, commands.size())) {
            int other = streamOf(command.key());
            CompletableFuture<?> answer = other == stream ? null : unanswered.get(slotOf(other, command.key()));
            if (answer != null) {
                found.add(answer);
            }
        }
        return found;
    }

    private int streamOf(Key key) {
        return links.size() == 1 ? 0 : partitioning.get().partitionOf(key).number() % links.size();
    }

    private static int slotOf(int stream, Key key) {
        return stream * SLOTS.partitions() + SLOTS.partitionOf(key).number();
    }

    /** The version number that tells which features the peer supports. All streams end at the same process. */
    public int format() {
        return links.getFirst().format();
    }

    public boolean isEstablished() {
        // Each read asks this several times, and a call through a predicate is not inlined.
        for (int index = 0; index < allLinks.size(); index++) {
            if (!allLinks.get(index).isEstablished()) {
                return false;
            }
        }
        return true;
    }

    public boolean isAnswering() {
        return all(ExchangeLink::isAnswering);
    }

    public boolean isSilent() {
        return !all(link -> !link.isSilent());
    }

    public boolean isBatching() {
        return !all(link -> !link.isBatching());
    }

    /** Every request calls this method, so it must not allocate. */
    private boolean all(Predicate<ExchangeLink> holds) {
        for (int index = 0; index < allLinks.size(); index++) {
            if (!holds.test(allLinks.get(index))) {
                return false;
            }
        }
        return true;
    }

    /** All streams together send heartbeats no more often than this while no call waits. */
    public void probeWhenIdleEvery(Duration interval) {
        allLinks.forEach(link -> link.probeWhenIdleEvery(interval.multipliedBy(allLinks.size())));
    }

    public void close() {
        allLinks.forEach(ExchangeLink::close);
    }
}
