package io.dotkv.demo;

import io.dotkv.proto.demo.v1.ControlDemoRequest;
import io.dotkv.proto.demo.v1.ControlDemoResponse;
import io.dotkv.proto.demo.v1.DemoAction;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.demo.v1.DemoStatus;
import io.dotkv.proto.demo.v1.GetDemoRequest;
import io.dotkv.proto.demo.v1.GetDemoResponse;
import io.dotkv.proto.demo.v1.ProcessState;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code DemoService} in the process of the demo.
 *
 * <p>Threading: actions run one after the other, on a thread of their own. A read of the state waits for none.
 */
final class DemoControls extends DemoServiceGrpc.DemoServiceImplBase {
    /** For the caller to take its answer, before the node is silenced. */
    private static final Duration ANSWER_FIRST = Duration.ofMillis(500);

    private static final int MAX_WAITING = 32;

    private final Demo demo;
    private final Executor actions = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().daemon().name("demo-controls").factory());

    DemoControls(Demo demo) {
        this.demo = demo;
    }

    @Override
    public void getDemo(GetDemoRequest request, StreamObserver<GetDemoResponse> answer) {
        answer.onNext(GetDemoResponse.newBuilder().setDemo(status()).build());
        answer.onCompleted();
    }

    private DemoStatus status() {
        return status(SupervisedNode::state);
    }

    private DemoStatus status(Function<SupervisedNode, ProcessState> states) {
        DemoStatus.Builder status = DemoStatus.newBuilder();
        for (SupervisedNode node : demo.nodes()) {
            status.addNodes(DemoRules.describe(node.plan(), states.apply(node), demo.isCutOff(node)));
        }
        demo.counter().map(DemoCounter::status).ifPresent(status::setCounter);
        return status.setLoadRunning(demo.load().isOn())
                .addAllLinks(demo.links())
                .setCanAddNode(status.getNodesCount() < DemoNode.MOST)
                .build();
    }

    @Override
    public void controlDemo(ControlDemoRequest request, StreamObserver<ControlDemoResponse> answer) {
        ServerCallStreamObserver<?> call = (ServerCallStreamObserver<?>) answer;
        // With a handler, an answer to a caller who has gone is dropped, and throws nothing.
        call.setOnCancelHandler(() -> {});
        try {
            // Forked, because an action that has begun is finished also when its caller has gone.
            actions.execute(Context.current().fork().wrap(() -> {
                if (!call.isCancelled()) {
                    control(request, answer);
                }
            }));
        } catch (RejectedExecutionException full) {
            answer.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("too many actions are waiting; try again")
                    .asException());
        }
    }

    private void control(ControlDemoRequest request, StreamObserver<ControlDemoResponse> answer) {
        Optional<SupervisedNode> node = demo.nodes().stream()
                .filter(each -> each.plan().name().equals(request.getNode()))
                .findFirst();
        node.ifPresent(SupervisedNode::refresh);
        Status check = DemoRules.check(request, status());
        if (!check.isOk()) {
            answer.onError(check.asException());
            return;
        }
        Optional<ProcessState> silenced = node.filter(each -> ControlPort.isCarriedBy(each.plan()))
                .flatMap(_ -> DemoRules.silencedBy(request.getAction()));
        try {
            if (silenced.isPresent()) {
                send(
                        answer,
                        request.getNode(),
                        status(each -> each.equals(node.get()) ? silenced.get() : each.state()));
                RoundTrip.through(List.of(node.get().plan().listen()));
                Thread.sleep(ANSWER_FIRST);
                var _ = act(request, node);
            } else {
                send(answer, act(request, node), status());
            }
        } catch (IOException | InterruptedException failed) {
            String why = request.getAction() + " failed: " + failed.getMessage();
            demo.report(why);
            if (silenced.isEmpty()) {
                answer.onError(Status.FAILED_PRECONDITION.withDescription(why).asException());
            }
        }
    }

    /** The name of the node that was acted on or added. */
    private String act(ControlDemoRequest request, Optional<SupervisedNode> node)
            throws IOException, InterruptedException {
        DemoAction action = request.getAction();
        switch (action) {
            case DEMO_ACTION_KILL -> node.orElseThrow().kill();
            case DEMO_ACTION_PAUSE -> node.orElseThrow().pause();
            case DEMO_ACTION_RESUME -> node.orElseThrow().resume();
            case DEMO_ACTION_RESTART -> node.orElseThrow().restart();
            case DEMO_ACTION_CUT_OFF -> demo.cutOff(node.orElseThrow(), true);
            case DEMO_ACTION_RECONNECT -> demo.cutOff(node.orElseThrow(), false);
            case DEMO_ACTION_CUT_LINK -> demo.cutLink(request.getRegionsList(), true);
            case DEMO_ACTION_HEAL_LINK -> demo.cutLink(request.getRegionsList(), false);
            case DEMO_ACTION_START_LOAD -> demo.load().start();
            case DEMO_ACTION_STOP_LOAD -> demo.load().stop();
            case DEMO_ACTION_START_COUNTER -> demo.startCounter();
            case DEMO_ACTION_STOP_COUNTER -> demo.counter().ifPresent(DemoCounter::stop);
            case DEMO_ACTION_ADD_NODE -> {
                return demo.add().name();
            }
            case DEMO_ACTION_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException(action + " is no action");
        }
        return node.map(each -> each.plan().name()).orElse("");
    }

    private static void send(StreamObserver<ControlDemoResponse> answer, String node, DemoStatus status) {
        answer.onNext(
                ControlDemoResponse.newBuilder().setNode(node).setDemo(status).build());
        answer.onCompleted();
    }
}
