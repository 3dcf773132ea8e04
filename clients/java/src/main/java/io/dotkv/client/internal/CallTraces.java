package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.node.v1.GetTraceRequest;
import io.dotkv.proto.node.v1.GetTraceResponse;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.TraceSpan;
import io.dotkv.wire.TraceHeaders;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The traces of the first unary calls of a command. Each {@link Client} fetches those of its calls before it closes.
 * Any thread.
 */
public final class CallTraces {
    /** Bound while a command runs with {@code --trace}. */
    public static final ScopedValue<CallTraces> CURRENT = ScopedValue.newInstance();

    /** Later calls of a command are not traced. */
    public static final int MAX_CALLS = 10;

    private static final long FETCH_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_FETCHES = 5;

    private final AtomicInteger calls = new AtomicInteger();
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
    private final Queue<Fetched> fetched = new ConcurrentLinkedQueue<>();

    private record Sent(Client client, Endpoint endpoint, String traceId) {}

    /** @param problem why the spans could not be fetched; empty if they were */
    public record Fetched(Endpoint endpoint, String traceId, GetTraceResponse trace, String problem) {}

    public List<Fetched> fetched() {
        return List.copyOf(fetched);
    }

    /** How many calls were made, traced or not. */
    public int calls() {
        return calls.get();
    }

    /** The channel for one call, which begins a new trace. */
    Channel traced(Client client, Endpoint endpoint, Channel channel) {
        if (calls.incrementAndGet() > MAX_CALLS) {
            return channel;
        }
        String traceId = UUID.randomUUID().toString().replace("-", "");
        sent.add(new Sent(client, endpoint, traceId));
        return ClientInterceptors.intercept(
                channel,
                TraceHeaders.sending(new TraceContext("00-" + traceId + "-" + traceId.substring(16) + "-01", "")));
    }

    void fetch(Client client, Channels channels) {
        for (Sent call : List.copyOf(sent)) {
            if (call.client.equals(client) && sent.remove(call)) {
                try {
                    fetched.add(new Fetched(call.endpoint, call.traceId, fetch(call, channels), ""));
                } catch (CallFailed failure) {
                    fetched.add(new Fetched(
                            call.endpoint, call.traceId, GetTraceResponse.getDefaultInstance(), failure.sentence()));
                }
            }
        }
    }

    /** Waits a little for replicas that the answer did not wait for. */
    private static GetTraceResponse fetch(Sent call, Channels channels) throws CallFailed {
        var attempt = new CallAttempt<>(
                channels.to(call.endpoint), call.endpoint, CallFailed.Kind.READ, NodeServiceGrpc.getGetTraceMethod());
        GetTraceRequest request =
                GetTraceRequest.newBuilder().setTraceId(call.traceId).build();
        for (int fetches = 1; ; fetches++) {
            GetTraceResponse trace = attempt.call(
                    request, CallOptions.DEFAULT.withDeadlineAfter(FETCH_NANOS, TimeUnit.NANOSECONDS), FETCH_NANOS);
            if (fetches == MAX_FETCHES
                    || trace.getUnansweredCount() > 0
                    || trace.getSpansList().stream().noneMatch(TraceSpan::getRunning)) {
                return trace;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
