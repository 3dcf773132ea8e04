package io.dotkv.client;

import io.dotkv.client.CallFailed.Kind;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes single calls to a cluster through several endpoints, in the given order.
 *
 * <p>The next endpoint is tried when the call was surely not applied, and for reads whenever the node failed. A write
 * whose outcome is unknown is given up, or, when asked for, tried again until the time is over: the caller has put a
 * request id into it, which makes all tries one write. A refusal is final, except of a node that does not offer the
 * call at all: it may have other layers, or be something else.
 *
 * <p>An endpoint that does not take the call soon is passed over while others are left; a write that it took keeps all
 * the time there is.
 *
 * <p>Threading: any thread; calls block.
 */
public final class Client implements AutoCloseable {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Channels channels;
    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final @Nullable CallTraces traces = CallTraces.CURRENT.isBound() ? CallTraces.CURRENT.get() : null;

    /** A client of a cluster; the timeout holds for each call with all its tries. */
    public Client(List<Endpoint> endpoints, Duration timeout, Credentials credentials) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs an endpoint");
        }
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.channels = new Channels(credentials);
    }

    /** The endpoints, in the order in which they are tried. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Makes a call that changes nothing. */
    public <Q, R> R read(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return round(Kind.READ, method, request, deadline(), 0);
    }

    /** Makes a call that changes something: at most once. */
    public <Q, R> R write(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return round(Kind.WRITE, method, request, deadline(), 0);
    }

    /** Makes a call that changes something, again and again until it succeeds, is refused or the time is over. */
    public <Q, R> R writeUntilKnown(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return untilKnown(Kind.WRITE, method, request, 0);
    }

    /** The same for a call that does no harm when it is done twice, so that a silent node can be passed over. */
    public <Q, R> R repeat(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return untilKnown(Kind.READ, method, request, 0);
    }

    /** The same for a call that a node may hold for so long before it answers, which is added to the timeout. */
    public <Q, R> R await(MethodDescriptor<Q, R> method, Q request, Duration held) throws CallFailed {
        return untilKnown(Kind.READ, method, request, held.toNanos());
    }

    private <Q, R> R untilKnown(Kind kind, MethodDescriptor<Q, R> method, Q request, long heldNanos) throws CallFailed {
        long deadline = deadline();
        boolean everUnknown = false;
        for (long pause = FIRST_PAUSE_NANOS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS)) {
            try {
                return round(kind, method, request, deadline, heldNanos);
            } catch (CallFailed failure) {
                everUnknown |= failure.verdict() == RetryDecision.UNKNOWN_OUTCOME;
                boolean again = failure.verdict() == RetryDecision.NOT_APPLIED
                        || failure.verdict() == RetryDecision.UNKNOWN_OUTCOME;
                if (!again || deadline - System.nanoTime() <= pause) {
                    throw everUnknown ? failure.withUnknownOutcome() : failure;
                }
                LockSupport.parkNanos(pause);
            }
        }
    }

    /**
     * Follows a stream of the first endpoint that answers within the timeout, until the stream breaks or the listener
     * says that it has enough.
     *
     * @return why the stream broke, or nothing when the listener had enough
     * @throws CallFailed when no endpoint answered
     */
    public <Q, R> Optional<CallFailed> follow(MethodDescriptor<Q, R> method, Q request, Predicate<R> wantsMore)
            throws CallFailed {
        CallFailed told = null;
        for (Endpoint endpoint : endpoints) {
            Following<Q, R> following = new Following<>(channels, endpoint, method, timeout);
            try {
                following.run(request, wantsMore, false);
                return Optional.empty();
            } catch (CallFailed failure) {
                if (following.hasAnswered()) {
                    return Optional.of(failure);
                }
                if (failure.verdict() == RetryDecision.REFUSED && !failure.isNotOffered()) {
                    throw failure;
                }
                told = whatSaysMore(told, failure);
            }
        }
        throw endpoints.size() == 1 || Objects.requireNonNull(told).sent()
                ? Objects.requireNonNull(told)
                : told.atAll(endpoints);
    }

    /**
     * Follows a stream with heartbeats at one node, until the listener has enough. Silence for the timeout breaks it.
     */
    public <Q, R> void followAt(Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, Predicate<R> wantsMore)
            throws CallFailed {
        new Following<>(channels, endpoint, method, timeout).run(request, wantsMore, true);
    }

    /** Makes a call that changes nothing to one node and no other. */
    public <Q, R> R readAt(Endpoint endpoint, MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return attempt(Kind.READ, endpoint, method, request, deadline(), timeout.toNanos());
    }

    /** The same with a second at most, for a node that is believed to be down. */
    public <Q, R> R readBrieflyAt(Endpoint endpoint, MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        long nanos = Math.min(timeout.toNanos(), LONGEST_PAUSE_NANOS);
        return attempt(Kind.READ, endpoint, method, request, System.nanoTime() + nanos, nanos);
    }

    private <Q, R> R round(Kind kind, MethodDescriptor<Q, R> method, Q request, long deadline, long heldNanos)
            throws CallFailed {
        CallFailed told = null;
        for (int index = 0; ; index++) {
            int remaining = endpoints.size() - index;
            long patience = heldNanos + Math.max(1, deadline - System.nanoTime()) / remaining;
            try {
                return attempt(kind, endpoints.get(index), method, request, deadline + heldNanos, patience);
            } catch (CallFailed failure) {
                told = whatSaysMore(told, failure);
                boolean next = failure.verdict() == RetryDecision.NOT_APPLIED
                        || failure.isNotOffered()
                        || (kind == Kind.READ && failure.verdict() == RetryDecision.INTERNAL);
                if (!next) {
                    throw failure;
                }
                if (remaining == 1) {
                    throw told.sent() || index == 0 ? told : told.atAll(endpoints);
                }
            }
        }
    }

    /**
     * Of several failures, the first that a node told itself says most, and that a node does not offer the call says
     * least.
     */
    private static CallFailed whatSaysMore(@Nullable CallFailed told, CallFailed failure) {
        if (told == null) {
            return failure;
        }
        boolean more =
                told.isNotOffered() == failure.isNotOffered() ? failure.sent() && !told.sent() : told.isNotOffered();
        return more ? failure : told;
    }

    <Q, R> R attempt(
            Kind kind, Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, long deadline, long patience)
            throws CallFailed {
        long left = Math.max(1, deadline - System.nanoTime());
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(left, TimeUnit.NANOSECONDS);
        Channel channel = traces == null ? channels.to(endpoint) : traces.traced(this, endpoint, channels.to(endpoint));
        return new CallAttempt<>(channel, endpoint, kind, method).call(request, options, patience);
    }

    long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    @Override
    public void close() {
        if (traces != null) {
            traces.fetch(this, channels);
        }
        channels.close();
    }
}
