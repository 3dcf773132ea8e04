package io.dotkv.telemetry.trace;

import com.google.common.collect.EvictingQueue;
import io.dotkv.proto.node.v1.TraceSpan;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.util.List;
import java.util.Queue;

/** The newest spans of this process, also those that have not ended. Any thread. */
final class RecentSpans implements SpanProcessor {
    static final int CAPACITY = 4096;

    private final String node;
    private final Queue<ReadableSpan> spans = EvictingQueue.create(CAPACITY);

    RecentSpans(String node) {
        this.node = node;
    }

    List<TraceSpan> of(String traceId) {
        List<ReadableSpan> all;
        synchronized (this) {
            all = List.copyOf(spans);
        }
        return all.stream()
                .filter(span -> span.getSpanContext().getTraceId().equals(traceId))
                .map(this::encode)
                .toList();
    }

    private TraceSpan encode(ReadableSpan span) {
        SpanData data = span.toSpanData();
        TraceSpan.Builder message = TraceSpan.newBuilder()
                .setSpanId(data.getSpanId())
                .setParentSpanId(data.getParentSpanId())
                .setName(data.getName())
                .setNode(node)
                .setStartUnixNanos(data.getStartEpochNanos())
                .setDurationNanos(span.getLatencyNanos())
                .setRunning(!data.hasEnded());
        data.getAttributes().forEach((name, value) -> message.putAttributes(name.getKey(), value.toString()));
        return message.build();
    }

    @Override
    public synchronized void onStart(Context parent, ReadWriteSpan span) {
        spans.add(span);
    }

    @Override
    public boolean isStartRequired() {
        return true;
    }

    @Override
    public void onEnd(ReadableSpan span) {}

    @Override
    public boolean isEndRequired() {
        return false;
    }
}
