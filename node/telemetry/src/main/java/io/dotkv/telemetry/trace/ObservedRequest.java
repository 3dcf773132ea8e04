package io.dotkv.telemetry.trace;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.wire.HostPort;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.opentelemetry.api.trace.SpanContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A unary call or an operation of a pipeline, from its arrival to its answer. It reads the request id and the
 * consistency level from the messages, and no other field. It does not keep the request.
 */
final class ObservedRequest {
    private static final Pattern VALID_ID = Pattern.compile("[ -~]{1,64}");
    private static final Map<Class<?>, Fields> FIELDS = new ConcurrentHashMap<>();

    private final String rpc;
    private final TraceContext parent;
    private final Span span;
    private final @Nullable SlowRequestLog slow;
    private final long startNanos;
    private Object requestId = "";
    private Object consistency = "";
    private @Nullable Message response;
    private boolean isEnded;

    /** Where a type of message has the fields, if it has them. */
    private record Fields(
            @Nullable FieldDescriptor requestId, @Nullable FieldDescriptor consistency) {}

    /** @param slow null for an rpc that is not logged however long it takes */
    ObservedRequest(String rpc, TraceContext parent, NodeTracer tracer, @Nullable SlowRequestLog slow) {
        this.rpc = rpc;
        this.parent = parent;
        this.slow = slow;
        this.startNanos = slow == null ? 0 : slow.nowNanos();
        this.span = tracer.begin(rpc, parent, slow != null);
    }

    Span span() {
        return span;
    }

    /** Takes the fields of the request. The frequent ones are read without reflection. */
    synchronized void received(Message request) {
        switch (request) {
            case GetRequest get -> consistency = get.getConsistency();
            case ReadRequest read -> consistency = read.getConsistency();
            case PutRequest put -> write(put.getRequestId(), put.getConsistency());
            case DeleteRequest delete -> write(delete.getRequestId(), delete.getConsistency());
            case UpdateRequest update -> write(update.getRequestId(), update.getConsistency());
            default -> read(request);
        }
    }

    private void write(String id, Consistency level) {
        requestId = id;
        consistency = level;
    }

    /** Keeps the response until the end. It has the request id that the node has chosen. */
    synchronized void answered(Message message) {
        response = message;
    }

    private void read(Message message) {
        Fields fields = FIELDS.get(message.getClass());
        if (fields == null) {
            var type = message.getDescriptorForType();
            fields = new Fields(type.findFieldByName("request_id"), type.findFieldByName("consistency"));
            FIELDS.put(message.getClass(), fields);
        }
        if (fields.requestId != null && "".equals(requestId)) {
            requestId = message.getField(fields.requestId);
        }
        if (fields.consistency != null) {
            consistency = message.getField(fields.consistency);
        }
    }

    /**
     * Ends the span, and logs the request if it was slow. Only the first call counts.
     *
     * @param details those of the error
     */
    synchronized void end(ServerCall<?, ?> call, Status.Code code, Supplier<List<Any>> details) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        Message answer = response;
        response = null;
        LoggingEventBuilder line = slow == null ? null : slow.lineFor(startNanos);
        if (line == null && !span.isRecording()) {
            return;
        }
        if (answer != null) {
            read(answer);
        }
        details.get().forEach(this::readDetail);
        String id = VALID_ID.matcher(requestId.toString()).matches() ? requestId.toString() : "";
        String level = consistency.toString().endsWith("UNSPECIFIED") ? "" : consistency.toString();
        if (span instanceof RecordedSpan recorded) {
            recorded.set("dotkv.request_id", id);
            recorded.set("dotkv.consistency", level);
        }
        if (code == Status.Code.OK) {
            span.end();
        } else {
            span.fail(code.name());
        }
        if (line != null) {
            SpanContext trace = NodeTracer.parse(span.isRecording() ? span.context() : parent);
            line.addKeyValue("rpc", rpc)
                    .addKeyValue("status", code)
                    .addKeyValue("consistency", level)
                    .addKeyValue("request_id", id)
                    .addKeyValue("peer", peerOf(call))
                    .addKeyValue("trace_id", trace.isValid() ? trace.getTraceId() : "")
                    .log();
        }
    }

    private void readDetail(Any detail) {
        try {
            if (detail.is(WriteOutcome.class)) {
                read(detail.unpack(WriteOutcome.class));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this process has packed the detail", e);
        }
    }

    private static String peerOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address
                ? new HostPort(address.getHostString(), address.getPort()).toString()
                : "";
    }
}
