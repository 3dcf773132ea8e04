package io.dotkv.client.admin.node;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Polling;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.node.v1.GetConfigRequest;
import io.dotkv.proto.node.v1.GetTraceRequest;
import io.dotkv.proto.node.v1.GetTraceResponse;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.SetConfigRequest;
import io.dotkv.proto.node.v1.Setting;
import io.dotkv.proto.node.v1.TraceSpan;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** {@link NodeAdmin} with methods that return at once. Threading: any thread. */
public final class AsyncNodeAdmin {
    /** The standard health check. Its messages are encoded as these two are, which saves a library. */
    private static final MethodDescriptor<StringValue, Int32Value> HEALTH = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    private static final Duration FETCH_PAUSE = Duration.ofMillis(100);
    private static final int MAX_FETCHES = 5;

    private final Caller caller;

    /** No part of the API. */
    public AsyncNodeAdmin(Caller caller, Endpoint node) {
        this.caller = caller.at(List.of(node));
    }

    /** See {@link NodeAdmin#health()}. */
    public CompletionStage<NodeHealth> health() {
        return health("");
    }

    /** See {@link NodeAdmin#health(String)}. */
    public CompletionStage<NodeHealth> health(String service) {
        return Stages.map(
                caller.withRetry(Retry.EACH_NODE_ONCE).call(Call.read(HEALTH, StringValue.of(service))),
                status -> switch (status.getValue()) {
                    case 1 -> NodeHealth.SERVING;
                    case 2 -> NodeHealth.NOT_SERVING;
                    default -> NodeHealth.UNKNOWN;
                });
    }

    /** See {@link NodeAdmin#config()}. */
    public CompletionStage<NodeConfig> config() {
        return Stages.map(
                caller.call(Call.read(NodeServiceGrpc.getGetConfigMethod(), GetConfigRequest.getDefaultInstance())),
                config -> decode(config.getNode(), config.getSettingsList()));
    }

    /** See {@link NodeAdmin#configure(Map)}. */
    public CompletionStage<NodeConfig> configure(Map<String, String> values) {
        SetConfigRequest request =
                SetConfigRequest.newBuilder().putAllValues(values).build();
        return Stages.map(
                caller.call(Call.atMostOnce(NodeServiceGrpc.getSetConfigMethod(), request)),
                config -> decode(config.getNode(), config.getSettingsList()));
    }

    /** See {@link NodeAdmin#trace(String)}. */
    public CompletionStage<RequestTrace> trace(String traceId) {
        Call<GetTraceRequest, GetTraceResponse> call = Call.read(
                NodeServiceGrpc.getGetTraceMethod(),
                GetTraceRequest.newBuilder().setTraceId(traceId).build());
        AtomicInteger fetches = new AtomicInteger();
        Predicate<GetTraceResponse> isEnough = trace -> fetches.incrementAndGet() == MAX_FETCHES
                || trace.getUnansweredCount() > 0
                || trace.getSpansList().stream().noneMatch(TraceSpan::getRunning);
        return Stages.map(
                Polling.until(caller, FETCH_PAUSE, before -> caller.call(call), isEnough),
                trace -> new RequestTrace(
                        trace.getSpansList().stream()
                                .map(AsyncNodeAdmin::decode)
                                .toList(),
                        List.copyOf(trace.getUnansweredList())));
    }

    private static NodeConfig decode(String node, List<Setting> settings) {
        return new NodeConfig(
                node,
                settings.stream()
                        .map(each -> new NodeConfig.Setting(
                                each.getName(), each.getValue(), each.getInitialValue(), each.getDescription()))
                        .toList());
    }

    private static RequestTrace.Span decode(TraceSpan span) {
        return new RequestTrace.Span(
                span.getSpanId(),
                span.getParentSpanId(),
                span.getName(),
                span.getNode(),
                Instant.EPOCH.plusNanos(span.getStartUnixNanos()),
                Duration.ofNanos(span.getDurationNanos()),
                span.getRunning(),
                Collections.unmodifiableSortedMap(new TreeMap<>(span.getAttributesMap())));
    }
}
