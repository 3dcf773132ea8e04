package io.dotkv.telemetry.trace;

import com.google.rpc.Code;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetActivityResponse;
import io.dotkv.proto.node.v1.GetConfigRequest;
import io.dotkv.proto.node.v1.GetConfigResponse;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.GetHomesRequest;
import io.dotkv.proto.node.v1.GetHomesResponse;
import io.dotkv.proto.node.v1.GetTraceRequest;
import io.dotkv.proto.node.v1.GetTraceResponse;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.SetConfigRequest;
import io.dotkv.proto.node.v1.SetConfigResponse;
import io.dotkv.proto.node.v1.TraceSpan;
import io.dotkv.telemetry.activity.Surveys;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.wire.ErrorStatus;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.api.trace.TraceId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers the live settings, the recent traces and the activity of a process, and the health and the homes of its
 * cluster. Handlers never block.
 */
final class NodeGrpcService extends NodeServiceGrpc.NodeServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(NodeGrpcService.class);
    private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String node;
    private final LiveSettings live;
    private final RecentSpans recent;
    private final Function<String, Optional<Channel>> storages;
    private final Surveys surveys;

    NodeGrpcService(
            String node,
            LiveSettings live,
            RecentSpans recent,
            Function<String, Optional<Channel>> storages,
            Surveys surveys) {
        this.node = node;
        this.live = live;
        this.recent = recent;
        this.storages = storages;
        this.surveys = surveys;
    }

    @Override
    public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> out) {
        out.onNext(GetConfigResponse.newBuilder()
                .setNode(node)
                .addAllSettings(live.all())
                .build());
        out.onCompleted();
    }

    @Override
    public void setConfig(SetConfigRequest request, StreamObserver<SetConfigResponse> out) {
        try {
            live.set(request.getValuesMap());
        } catch (IllegalArgumentException refused) {
            out.onError(invalid("Nothing was changed: " + refused.getMessage() + "."));
            return;
        }
        out.onNext(SetConfigResponse.newBuilder()
                .setNode(node)
                .addAllSettings(live.all())
                .build());
        out.onCompleted();
    }

    @Override
    public void getTrace(GetTraceRequest request, StreamObserver<GetTraceResponse> out) {
        if (!TraceId.isValid(request.getTraceId())) {
            out.onError(invalid("A trace id has 32 lowercase hexadecimal digits, not all of them 0."));
            return;
        }
        List<TraceSpan> own = recent.of(request.getTraceId());
        CompletableFuture<GetTraceResponse.Builder> whole =
                CompletableFuture.completedFuture(GetTraceResponse.newBuilder().addAllSpans(own));
        for (String peer : request.getLocal() ? List.<String>of() : peersIn(own)) {
            Optional<Channel> channel = storages.apply(peer);
            if (channel.isPresent()) {
                whole = whole.thenCombine(ask(peer, channel.get(), request), (all, more) -> all.mergeFrom(more));
            }
        }
        var _ = whole.thenAccept(all -> {
            out.onNext(all.build());
            out.onCompleted();
        });
    }

    @Override
    public void getActivity(GetActivityRequest request, StreamObserver<GetActivityResponse> out) {
        reply("activity", surveys.answer(request), out);
    }

    @Override
    public void getHealth(GetHealthRequest request, StreamObserver<GetHealthResponse> out) {
        replyOfCluster("health", () -> surveys.health().answer(request), out);
    }

    @Override
    public void getHomes(GetHomesRequest request, StreamObserver<GetHomesResponse> out) {
        replyOfCluster("homes", () -> surveys.homes().answer(request), out);
    }

    private <R> void replyOfCluster(String subject, Supplier<CompletionStage<R>> survey, StreamObserver<R> out) {
        if (!surveys.health().knowsMembers()) {
            String sentence = "This process does not know the members. Ask one with the cluster or replication layer.";
            out.onError(StatusProto.toStatusRuntimeException(
                    ErrorStatus.of(Code.FAILED_PRECONDITION, "NO_CLUSTER_YET", sentence)
                            .build()));
            return;
        }
        reply(subject, survey.get(), out);
    }

    private static <R> void reply(String subject, CompletionStage<R> survey, StreamObserver<R> out) {
        // With a handler, the answer to a cancelled call is dropped instead of thrown back.
        ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {});
        var _ = survey.whenComplete((response, defect) -> {
            if (defect != null) {
                LOG.error("The {} of the members could not be gathered.", subject, defect);
                out.onError(Status.INTERNAL
                        .withDescription("The " + subject + " could not be gathered. The log of the node says why.")
                        .asRuntimeException());
            } else {
                out.onNext(response);
                out.onCompleted();
            }
        });
    }

    private static List<String> peersIn(List<TraceSpan> spans) {
        return spans.stream()
                .filter(span -> span.containsAttributes(RecordedSpan.PEER))
                .map(span -> span.getAttributesOrThrow(RecordedSpan.PEER))
                .distinct()
                .toList();
    }

    private static CompletableFuture<GetTraceResponse> ask(String peer, Channel channel, GetTraceRequest request) {
        return new UnaryReply<GetTraceResponse, GetTraceResponse>(
                        spans -> spans,
                        failure -> GetTraceResponse.newBuilder()
                                .addUnanswered(peer)
                                .build())
                .send(
                        NodeServiceGrpc.newStub(channel),
                        PEER_TIMEOUT_NANOS,
                        NodeServiceGrpc.NodeServiceStub::getTrace,
                        request.toBuilder().setLocal(true).build());
    }

    private static StatusRuntimeException invalid(String sentence) {
        return StatusProto.toStatusRuntimeException(ErrorStatus.of(Code.INVALID_ARGUMENT, "INVALID_REQUEST", sentence)
                .build());
    }
}
