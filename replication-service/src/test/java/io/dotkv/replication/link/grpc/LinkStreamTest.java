package io.dotkv.replication.link.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.proto.link.v1.SendRequest;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.RegionReport;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LinkStreamTest {

    private static final NodeId RELAY = new NodeId("us1");
    private static final long SECOND = 1_000_000_000L;

    private final Random random = new Random(1);

    @Test
    void everyKindOfMessageArrivesAsItWasSent() throws Exception {
        LinkMessage.Stamp stamp = new LinkMessage.Stamp(-7, -8);
        RegionReport report = new RegionReport(
                List.of("us"),
                List.of(new RegionReport.OwnLag("us", 1, 2)),
                List.of(new RegionReport.Bound("us", "eu", 3)),
                List.of(new RegionReport.Silence(new NodeId("us1"), 4)));
        List<LinkMessage> sent = List.of(
                new LinkMessage.Beat(report, stamp, Optional.of(stamp), 9),
                new LinkMessage.PullHint(),
                new LinkMessage.Confirmations(List.of(
                        new LinkMessage.Answer(1, RELAY, Outcome.done(new Confirmation(3, Confirmation.UNKNOWN_FENCE))),
                        new LinkMessage.Answer(
                                2, RELAY, Outcome.refused(new Refusal(Refusal.Reason.STALE_PLACEMENT, 4, "old"))),
                        new LinkMessage.Answer(3, RELAY, Outcome.unknown("late")))),
                put(1, randomBytes(300_000)),
                put(2, randomBytes(10)));
        List<LinkMessage> received = new ArrayList<>();
        SimulatedTime time = new SimulatedTime(1);
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new LinkGrpcService((_, message) -> received.add(message), time))
                .build()
                .start();
        ManagedChannel channel =
                InProcessChannelBuilder.forName(name).directExecutor().build();
        try {
            LinkStream stream = new LinkStream("eu1", channel, time, time, 1 << 20);
            sent.forEach(stream::send);
            time.runFor(SECOND / 10);
            assertThat(received).isEqualTo(sent);

            // Nothing was heard for long, so this goes on a new call, whose compression begins anew.
            time.runFor(2 * LinkStream.SILENCE_NANOS);
            stream.send(sent.getLast());
            time.runFor(SECOND / 10);
            assertThat(received).hasSize(sent.size() + 1).endsWith(sent.getLast());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void singleValuesCostLittleMoreThanTheirSizeAndJsonLessThanHalf() {
        assertThat(bytesPerByte(() -> randomBytes(1024))).isLessThan(1.15);
        assertThat(bytesPerByte(this::json)).isLessThan(0.35);
    }

    @Test
    void framesThatAreNoBatchAreRefused() {
        SendRequest garbage = SendRequest.newBuilder()
                .setData(ByteString.copyFromUtf8("\u0007 is no block of deflate"))
                .build();
        try (BatchInflater inflater = new BatchInflater()) {
            assertThatThrownBy(() -> inflater.read(garbage))
                    .isInstanceOf(MalformedException.class)
                    .hasMessageContaining("no compressed batch");
        }
    }

    @Test
    void aFullQueueDropsDeltasAndLetsHeartbeatsPass() {
        SendQueue queue = new SendQueue(3000);
        LinkMessage first = put(1, randomBytes(2000));
        queue.add(first, 0);
        queue.add(put(2, randomBytes(2000)), 0);
        queue.add(new LinkMessage.PullHint(), 0);

        assertThat(queue.take(0)).containsExactly(new LinkMessage.PullHint(), first);

        queue.add(first, 0);
        assertThat(queue.take(SendQueue.MAX_WAIT_NANOS + 1)).isEmpty();
    }

    private double bytesPerByte(Supplier<byte[]> values) {
        List<SendRequest> frames = new ArrayList<>();
        try (BatchDeflater deflater = new BatchDeflater("eu1")) {
            for (int write = 1; write <= 200; write++) {
                deflater.write(List.of(put(write, values.get())), frames::add);
            }
        }
        return frames.stream().mapToInt(SendRequest::getSerializedSize).sum() / (200.0 * 1024);
    }

    private byte[] json() {
        StringBuilder text = new StringBuilder("[");
        while (text.length() < 1024) {
            text.append("{\"id\":%d,\"status\":\"%s\",\"price\":%d.%02d,\"currency\":\"EUR\"},"
                    .formatted(
                            random.nextInt(1_000_000),
                            random.nextBoolean() ? "open" : "shipped",
                            random.nextInt(500),
                            random.nextInt(100)));
        }
        return text.substring(0, 1024).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private LinkMessage put(long counter, byte[] value) {
        Dot dot = new Dot(new Actor(1, 1), counter);
        Leaf leaf = new Leaf(dot, Bytes.EMPTY, new HybridTime(counter << 24), Bytes.wrap(value));
        Delta delta = new Delta(
                Key.of("key:" + random.nextInt(100_000)),
                List.of(leaf),
                DotSet.upTo(dot.actor(), counter),
                List.of(dot));
        String requestId = HexFormat.of().formatHex(randomBytes(16));
        return new LinkMessage.Deltas(
                List.of(new LinkMessage.Relayed(counter, 1, delta, requestId, List.of(RELAY), false)));
    }
}
