package io.dotkv.telemetry.trace;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.trace.Tracer;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.telemetry.activity.RequestTally;
import io.dotkv.telemetry.activity.Surveys;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.live.LogLevels;
import io.dotkv.telemetry.otlp.OtelVariables;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ServerInterceptor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Tracing, the log of slow requests, the counts of requests and the live settings of one process. */
public final class Diagnostics implements AutoCloseable {
    private final LiveSettings live = new LiveSettings();
    private final NodeTracer tracer;
    private final SlowRequestLog slow;
    private final RequestTally requests;
    private final Function<Surveys, BindableService> service;

    /**
     * @param storages the channel to the storage of a node, if that is in another process
     * @param clusterId empty until the process has a cluster
     */
    public Diagnostics(
            String node,
            InitialSettings settings,
            Clock clock,
            Function<String, Optional<Channel>> storages,
            Supplier<String> clusterId) {
        RecentSpans recent = new RecentSpans(node);
        LogLevels levels = settings.logs().levels();
        if (levels != null) {
            live.add("log-level", "Levels of the log.", levels, LogLevels::new, LogLevels::apply);
        }
        Optional<SpanExporter> export = OtelVariables.ofProcess()
                .target(OtelVariables.Signal.TRACES, settings.traces().otlp())
                .map(receiver -> new OtlpSpanExporter(receiver, clusterId));
        tracer = new NodeTracer(node, settings.traces(), recent, live, clock, export);
        slow = new SlowRequestLog(settings.logs(), live, clock);
        requests = new RequestTally(clock);
        service = surveys -> new NodeGrpcService(node, live, recent, storages, surveys);
    }

    public LiveSettings live() {
        return live;
    }

    public Tracer tracer() {
        return tracer;
    }

    public RequestTally requests() {
        return requests;
    }

    /** The service for settings, traces, activity, health and homes. */
    public BindableService service(Surveys surveys) {
        return service.apply(surveys);
    }

    /** Traces the operations of clients, and logs the slow ones. */
    public ClientApi traced(ClientApi next, UnaryOperator<Consistency> levels) {
        return new TracedApi(tracer, slow, levels, next);
    }

    /** Continues traces in the other calls. */
    public ServerInterceptor interceptor() {
        return new TracedPeerCalls(tracer);
    }

    @Override
    public void close() {
        tracer.close();
    }
}
