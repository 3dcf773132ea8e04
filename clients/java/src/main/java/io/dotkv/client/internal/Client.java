package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed.Kind;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes single calls to a cluster through several endpoints, in the given order.
 *
 * <p>Each method names a {@link RetryPolicy}, which says when the next endpoint is tried. A write whose outcome is
 * unknown is given up, or, when asked for, tried again until the time is over: the caller has put a request id into it,
 * which makes all tries one write.
 *
 * <p>An endpoint that does not take the call soon is passed over while others are left; a write that it took keeps all
 * the time there is.
 *
 * <p>Threading: any thread; calls block.
 */
public final class Client implements AutoCloseable {
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Channels channels;
    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final AtomicInteger turn = new AtomicInteger();

    /** A client of a cluster; the timeout holds for each call with all its tries. */
    public Client(List<Endpoint> endpoints, Duration timeout, ChannelSecurity credentials) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs an endpoint");
        }
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.channels = new Channels(credentials);
        channels.connectIfFirst(endpoints.get(0));
    }

    /** The endpoints, in the order in which they are tried. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Makes a call that changes nothing. */
    public <Q, R> R read(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return call(RetryPolicy.ONCE, Kind.READ, method, request, 0);
    }

    /** Makes a call that changes something: at most once. */
    public <Q, R> R write(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return call(RetryPolicy.ONCE, Kind.WRITE, method, request, 0);
    }

    /** Makes a call that changes something, again and again until it succeeds, is refused or the time is over. */
    public <Q, R> R writeUntilKnown(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return call(RetryPolicy.UNTIL_KNOWN, Kind.WRITE, method, request, 0);
    }

    /** The same for a call that does no harm when it is done twice, so that a silent node can be passed over. */
    public <Q, R> R repeat(MethodDescriptor<Q, R> method, Q request) throws CallFailed {
        return call(RetryPolicy.UNTIL_KNOWN, Kind.READ, method, request, 0);
    }

    /** The same for a call that a node may hold for so long before it answers, which is added to the timeout. */
    public <Q, R> R await(MethodDescriptor<Q, R> method, Q request, Duration held) throws CallFailed {
        return call(RetryPolicy.UNTIL_KNOWN, Kind.READ, method, request, held.toNanos());
    }

    private <Q, R> R call(RetryPolicy policy, Kind kind, MethodDescriptor<Q, R> method, Q request, long heldNanos)
            throws CallFailed {
        long deadline = deadline();
        return retry(
                policy,
                (endpoint, failures) -> attempt(
                        kind, endpoint, method, request, deadline + heldNanos, share(endpoint, deadline) + heldNanos));
    }

    /**
     * Repeats a part of a backup or restore through an outage. All parts use the endpoint that has worked last.
     *
     * @param patience for how long after its first failure
     * @param retrying is told of each failure that another attempt follows
     */
    public <T, E extends Exception> T transfer(
            Duration patience, Attempts.Attempt<T, E> part, Consumer<CallFailed> retrying) throws CallFailed, E {
        return attempts(RetryPolicy.TRANSFER, patience).run(part, retrying);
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
        return retry(RetryPolicy.ONCE, (endpoint, failures) -> {
            Following<Q, R> following = new Following<>(channels, endpoint, method, timeout);
            try {
                following.run(request, wantsMore, false);
                return Optional.empty();
            } catch (CallFailed failure) {
                if (following.hasAnswered()) {
                    return Optional.of(failure);
                }
                throw failure;
            }
        });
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
        long nanos = Math.min(timeout.toNanos(), BRIEF_NANOS);
        return attempt(Kind.READ, endpoint, method, request, System.nanoTime() + nanos, nanos);
    }

    /** Makes attempts within the timeout. */
    <T> T retry(RetryPolicy policy, Attempts.Attempt<T, RuntimeException> attempt) throws CallFailed {
        return attempts(policy, timeout).run(attempt, failure -> {});
    }

    Attempts attempts(RetryPolicy policy, Duration patience) {
        return new Attempts(policy, endpoints, turn, patience, System.nanoTime());
    }

    /** The part of the time that is left which an endpoint gets, so that those after it get as much. */
    long share(Endpoint endpoint, long deadline) {
        return Math.max(1, deadline - System.nanoTime()) / (endpoints.size() - endpoints.indexOf(endpoint));
    }

    <Q, R> R attempt(
            Kind kind, Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, long deadline, long patience)
            throws CallFailed {
        long left = Math.max(1, deadline - System.nanoTime());
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(left, TimeUnit.NANOSECONDS);
        Channel channel = channels.to(endpoint);
        return new CallAttempt<>(channel, endpoint, kind, method).call(request, options, patience);
    }

    long deadline() {
        return System.nanoTime() + timeout.toNanos();
    }

    @Override
    public void close() {

        channels.close();
    }
}
