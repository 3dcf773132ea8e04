package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of all features: a view of one {@link Transport} with a timeout, rules for retries, and perhaps nodes
 * of its own. Immutable; any thread.
 *
 * <p>Its futures complete on the I/O thread. They fail with a {@link DotKvException}, and cancelling one ends the
 * attempts.
 */
public final class Caller {
    private static final Duration LONGEST_TIMEOUT = Duration.ofDays(36_500);

    private final Transport transport;
    private final Limits limits;
    private final List<Endpoint> only;
    private final @Nullable Function<Endpoint, ClientInterceptor> interceptor;
    private final AtomicInteger turn = new AtomicInteger();

    /** @param attempt zero if it follows from the timeout */
    private record Limits(Duration timeout, Duration attempt, Retry retry) {}

    /** One attempt of a call that is more than one rpc, or sends another request each time. */
    public interface Step<T> {
        /**
         * Runs on the I/O thread. A future that fails with {@link CallFailed} is judged by the policy; any other
         * failure ends the call.
         */
        CompletableFuture<T> make(Attempt attempt);
    }

    /** Where a {@link Step} goes, and how it calls that node. */
    public interface Attempt {
        Endpoint endpoint();

        /** The failure of the attempt before, if there was one. */
        Optional<CallFailed> lastFailure();

        /** One rpc within the time that this attempt has. It fails with {@link CallFailed}. Any thread. */
        <Q extends Message, R> CompletableFuture<R> send(Call<Q, R> call);
    }

    private Caller(
            Transport transport,
            Limits limits,
            List<Endpoint> only,
            @Nullable Function<Endpoint, ClientInterceptor> interceptor) {
        this.transport = transport;
        this.limits = limits;
        this.only = only;
        this.interceptor = interceptor;
    }

    public static Caller connect(ClientSettings settings, Duration timeout, Retry retry) {
        Duration checked = checked(timeout);
        return new Caller(new Transport(settings), new Limits(checked, Duration.ZERO, retry), List.of(), null);
    }

    private static Duration checked(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive, not " + timeout);
        }
        return timeout.compareTo(LONGEST_TIMEOUT) > 0 ? LONGEST_TIMEOUT : timeout;
    }

    public Caller withTimeout(Duration other) {
        return new Caller(transport, new Limits(checked(other), limits.attempt, limits.retry), only, interceptor);
    }

    public Caller withAttemptTimeout(Duration other) {
        return new Caller(transport, new Limits(limits.timeout, checked(other), limits.retry), only, interceptor);
    }

    public Caller withRetry(Retry other) {
        return new Caller(transport, new Limits(limits.timeout, limits.attempt, other), only, interceptor);
    }

    public Caller at(List<Endpoint> nodes) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("a client needs an endpoint");
        }
        return new Caller(transport, limits, nodes.stream().distinct().toList(), interceptor);
    }

    /** A view that makes each attempt as a single call, through an interceptor that is made for it. */
    public Caller intercepted(Function<Endpoint, ClientInterceptor> forAttempt) {
        return new Caller(transport, limits, only, forAttempt);
    }

    /** Makes a call with the retries of this view. */
    public <Q extends Message, R> CompletableFuture<R> call(Call<Q, R> call) {
        return run(RetryPolicy.of(retry(), call.effect()), timeout(), call, attempt -> attempt.send(call));
    }

    /**
     * Makes attempts under a policy.
     *
     * @param patience for how long. If the endpoints of the policy take turns, it counts from the first failure, and
     *     each attempt has the timeout of this view
     * @param like has the size, key, effect and request id of the call; only the step sends anything
     */
    public <T> CompletableFuture<T> run(RetryPolicy policy, Duration patience, Call<?, ?> like, Step<T> step) {
        return transport.submit(new RunningCall<>(this, policy, patience, like, step));
    }

    /** The decisions of a policy, for a stream that makes its attempts itself. */
    public Attempts attempts(RetryPolicy policy, Duration patience) {
        return new Attempts(policy, endpoints(), turn, patience, System.nanoTime());
    }

    /** The nodes to try, the best first. */
    public List<Endpoint> endpoints() {
        return endpointsFor(null);
    }

    List<Endpoint> endpointsFor(@Nullable ByteString key) {
        return only.isEmpty() ? transport.nodes().inOrderFor(key) : only;
    }

    /** For streams. Their listeners must not block. */
    public Channel channel(Endpoint endpoint) {
        return transport.channel(endpoint);
    }

    /** Timers on the I/O thread. */
    public ScheduledExecutorService scheduler() {
        return transport.loop();
    }

    /** Daemon threads for the functions and listeners of users, which may block. */
    public Executor executor() {
        return transport.executor();
    }

    /**
     * Has an action run when the client is closed, on the thread that closes it and while calls still work.
     *
     * @return what takes it back
     */
    public Runnable onClose(Runnable action) {
        return transport.onClose(action);
    }

    public Duration timeout() {
        return limits.timeout;
    }

    public Retry retry() {
        return limits.retry;
    }

    public void close() {
        transport.close();
    }

    Duration attemptTimeout() {
        return limits.attempt;
    }

    Transport transport() {
        return transport;
    }

    AtomicInteger turn() {
        return turn;
    }

    @Nullable
    Function<Endpoint, ClientInterceptor> interceptor() {
        return interceptor;
    }
}
