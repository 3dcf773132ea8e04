package io.dotkv.demo;

import io.dotkv.proto.demo.v1.ControlDemoRequest;
import io.dotkv.proto.demo.v1.ControlDemoResponse;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.demo.v1.GetDemoRequest;
import io.dotkv.proto.demo.v1.GetDemoResponse;
import io.dotkv.server.EventLoops;
import io.dotkv.server.PeerCuts;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a demo inside each of its nodes. It passes the calls of {@code DemoService} on to the demo, and keeps the
 * node's cuts as the {@link DemoLink} has them. It reads that file before each call, so the demo knows from an answer
 * that a cut is in force, and also now and then, for the changes that a paused or starting node has missed.
 *
 * <p>Threading: calls arrive on event loops, and a thread of its own reads the file.
 */
public final class DemoAgent extends DemoServiceGrpc.DemoServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DemoAgent.class);
    private static final long LOOK_MILLIS = 250;
    private static final long CALL_SECONDS = 30;
    private static final int MAX_WAITING = 256;

    private final Path file;
    private final int ownPort;
    private final PeerCuts cuts;
    private final ManagedChannel channel;
    private final DemoServiceGrpc.DemoServiceStub demo;
    private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final Thread thread =
            Thread.ofPlatform().daemon().name("dotkv-demo").unstarted(this::run);
    private DemoLink link;

    private DemoAgent(Path file, int ownPort, EventLoops loops, PeerCuts cuts) throws IOException {
        this.file = file;
        this.ownPort = ownPort;
        this.cuts = cuts;
        this.link = DemoLink.read(file);
        this.channel = NettyChannelBuilder.forAddress(DemoNode.LOOPBACK, link.port())
                .usePlaintext()
                .proxyDetector(_ -> null)
                .eventLoopGroup(loops.workers())
                .channelType(loops.channelType(), InetSocketAddress.class)
                .directExecutor()
                .build();
        Metadata headers = new Metadata();
        headers.put(ControlPort.SECRET, link.secret());
        headers.put(ControlPort.CARRIER, Integer.toString(ownPort));
        this.demo =
                DemoServiceGrpc.newStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * The cuts are in force when it returns.
     *
     * @param ownPort where the node listens
     */
    public static DemoAgent start(Path file, int ownPort, EventLoops loops, PeerCuts cuts) throws IOException {
        DemoAgent agent = new DemoAgent(file, ownPort, loops, cuts);
        agent.obey(agent.link);
        agent.thread.start();
        return agent;
    }

    @Override
    public void getDemo(GetDemoRequest request, StreamObserver<GetDemoResponse> answer) {
        forward(answer, stub -> stub.getDemo(request, answer));
    }

    @Override
    public void controlDemo(ControlDemoRequest request, StreamObserver<ControlDemoResponse> answer) {
        forward(answer, stub -> stub.controlDemo(request, answer));
    }

    private void forward(StreamObserver<?> answer, Consumer<DemoServiceGrpc.DemoServiceStub> call) {
        // With a handler, an answer to a caller who has gone is dropped, and throws nothing.
        ((ServerCallStreamObserver<?>) answer).setOnCancelHandler(() -> {});
        DemoServiceGrpc.DemoServiceStub stub = demo.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
        if (!waiting.offer(Context.current().wrap(() -> call.accept(stub)))) {
            answer.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("too many calls wait for the demo; try again")
                    .asException());
        }
    }

    private void run() {
        try {
            while (true) {
                Runnable call = waiting.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                look();
                if (call != null) {
                    call.run();
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        try {
            DemoLink now = DemoLink.read(file);
            if (!now.equals(link)) {
                LOG.info(
                        "the demo has cut off the nodes at the ports {}, and the links {}",
                        now.cutOff(),
                        now.regions().cuts());
                obey(now);
            }
        } catch (IOException gone) {
            LOG.debug("the cuts stay as they are", gone);
        }
    }

    private void obey(DemoLink now) {
        link = now;
        cuts.delay(peer -> now.regions().delayBetween(ownPort, peer.port()));
        cuts.set(peer -> now.severs(ownPort, peer.port()));
    }

    @Override
    public void close() {
        thread.interrupt();
        channel.shutdownNow();
    }
}
