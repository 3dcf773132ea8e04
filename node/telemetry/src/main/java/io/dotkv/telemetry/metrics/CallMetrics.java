package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Measures the calls of the gRPC server, also those that an interceptor refuses. Calls of methods that do not exist
 * share one label, so that a client cannot create series.
 */
final class CallMetrics extends ServerStreamTracer.Factory {
    private static final String UNKNOWN = "other";

    private final Map<String, Method> methods = new ConcurrentHashMap<>();
    private final DoubleHistogram duration;

    private record Method(LongAdder active, Map<Status.Code, Attributes> labels) {
        Method(String name) {
            this(
                    new LongAdder(),
                    Maps.toMap(
                            List.of(Status.Code.values()),
                            code -> Metrics.labels(
                                    Metrics.label("grpc.method", name), Metrics.label("grpc.status", code.name()))));
        }
    }

    CallMetrics(Metrics metrics) {
        duration = metrics.histogram(
                "grpc.server.call.duration",
                "s",
                "Time from the start to the end of a call or stream.",
                Metrics.SECONDS);
        metrics.observe(
                "server",
                () -> methods,
                of -> of.by("grpc.method", all -> all)
                        .gauge(
                                "dotkv.server.open_calls",
                                "",
                                "Calls and streams that are open.",
                                method -> method.active.doubleValue()));
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String requested, Metadata headers) {
        long startNanos = System.nanoTime();
        return new ServerStreamTracer() {
            private @Nullable Method method;

            @Override
            public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
                var _ = opened(requested);
            }

            @Override
            public synchronized void streamClosed(Status status) {
                Method ended = opened(UNKNOWN);
                ended.active.decrement();
                duration.record(
                        Metrics.secondsSince(startNanos), Objects.requireNonNull(ended.labels.get(status.getCode())));
            }

            private Method opened(String name) {
                if (method == null) {
                    method = methods.computeIfAbsent(name, Method::new);
                    method.active.increment();
                }
                return method;
            }
        };
    }
}
