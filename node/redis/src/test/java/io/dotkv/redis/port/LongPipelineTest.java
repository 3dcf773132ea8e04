package io.dotkv.redis.port;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.redis.database.AgreedSettings;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.security.NodeSecurity;
import io.dotkv.security.SecuritySettings;
import io.dotkv.security.SecuritySettings.Audience;
import io.dotkv.server.connection.ConnectionGate;
import io.dotkv.server.connection.Connections;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.connection.TurnedAway;
import io.dotkv.server.http.HealthRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that sends all its requests before it reads, through a socket without buffers. */
class LongPipelineTest {

    private static final int MIB = 1 << 20;
    private static final int WORD_BYTES = 10_000;
    private static final int REQUESTS = 600;
    private static final String REFUSAL =
            "-TRYAGAIN The node has no room for more unread replies. Send shorter pipelines. (OVERLOADED)";

    private final MemoryAccount requests = new MemoryAccount(MIB);
    private final MemoryAccount replies = new MemoryAccount(MIB);
    private final Deque<Runnable> diskTasks = new ArrayDeque<>();
    private final Deque<ChannelPromise> unread = new ArrayDeque<>();
    private final StringBuilder received = new StringBuilder();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private ByteBudget disk = new ByteBudget(64 * MIB);
    private int sent;
    private int ran;

    @SuppressWarnings("NullAway.Init") // Each test connects first.
    private RedisPort port;

    @TempDir
    Path folder;

    private final class Socket extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            received.append(((ByteBuf) message).toString(ISO_8859_1));
            ((ByteBuf) message).release();
            unread.add(promise);
        }
    }

    private static final class SilentApi implements ClientApi {
        @Override
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            return new CompletableFuture<>();
        }
    }

    private void connect(Path spool, long freeBytes) throws IOException {
        ClientApi api = new SilentApi();
        Sessions sessions = new Sessions(new Databases(
                api,
                new SystemClock(),
                new SeededRandom(1),
                new DatabaseSettings(
                        Consistency.ONE,
                        1,
                        MIB,
                        new ClientMemory(requests, replies, new ByteBudget(MIB)),
                        AgreedSettings.DEFAULT),
                Databases.Listeners.NONE));
        sessions.commands().add(CommandSpec.local("echo", 2, (_, request) -> {
            ran++;
            return CompletableFuture.completedFuture(Reply.of(request.words().get(1)));
        }));
        port = new RedisPort(sessions, api, noSecurity(), new SpoolSpace(spool, disk, freeBytes, diskTasks::add));
        OpenConnection connection = admitted();
        channel.freezeTime();
        channel.pipeline().addLast(new Socket(), port.serve(connection));
    }

    private NodeSecurity noSecurity() throws IOException {
        SecuritySettings settings = new SecuritySettings(
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Audience.ANYONE,
                Audience.ANYONE,
                Optional.empty(),
                List.of(),
                Optional.empty());
        return NodeSecurity.open(settings, folder, MIB);
    }

    private OpenConnection admitted() {
        ConnectionGate gate = new ConnectionGate(
                new Connections(1, 1, () -> 0),
                new TurnedAway(_ -> {}, _ -> {}),
                new HealthRoute(() -> true).responder(),
                Optional.empty(),
                MIB);
        new EmbeddedChannel(gate).writeInbound(channel);
        channel.pipeline().removeLast();
        return channel.pipeline().get(OpenConnection.class);
    }

    private static String word(int number) {
        return "%04d".formatted(number).repeat(WORD_BYTES / 4);
    }

    private void work() {
        for (channel.runPendingTasks(); !diskTasks.isEmpty(); channel.runPendingTasks()) {
            diskTasks.remove().run();
        }
    }

    private void echo(String word) {
        String request = "*2\r\n$4\r\nECHO\r\n$" + word.length() + "\r\n" + word + "\r\n";
        channel.writeInbound(Unpooled.copiedBuffer(request, ISO_8859_1));
    }

    private void sendWhileTheNodeReads() {
        for (work(); sent < REQUESTS && channel.config().isAutoRead(); work()) {
            echo(word(sent++));

            assertThat(List.of(requests.isFull(), replies.isFull())).containsOnly(false);
        }
    }

    private List<String> readAll() {
        for (work(); !unread.isEmpty(); work()) {
            unread.remove().setSuccess();
        }
        return received.toString().lines().filter(line -> !line.startsWith("$")).toList();
    }

    private void pass(int seconds) {
        for (int tick = 0; tick < seconds * FlowControl.TICKS_OF_SECOND; tick++) {
            channel.advanceTimeBy(1_000 / FlowControl.TICKS_OF_SECOND, TimeUnit.MILLISECONDS);
            work();
        }
    }

    /** Of a connection that has run so many of the requests. */
    private static List<String> repliesOf(int run) {
        return IntStream.range(0, REQUESTS)
                .mapToObj(number -> number < run ? word(number) : REFUSAL)
                .toList();
    }

    @AfterEach
    void nothingIsHeldAfterTheConnection() {
        var _ = channel.close();
        readAll();

        assertThat(List.of(requests.heldBytes(), replies.heldBytes(), disk.heldBytes()))
                .containsOnly(0L);
    }

    @Test
    void theRepliesWaitInAFileWithoutANameAndComeInOrder() throws IOException {
        connect(folder, 0);
        sendWhileTheNodeReads();
        assertThat(disk.heldBytes()).isPositive();
        assertThat(folder).isEmptyDirectory();

        assertThat(readAll()).isEqualTo(repliesOf(REQUESTS));
        assertThat(disk.heldBytes()).isZero();
        assertThat(channel.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "node", "disk", "folder"})
    void withoutRoomEachRequestThatHasNotRunGetsAnError(String lacking) throws IOException {
        disk = new ByteBudget(lacking.equals("file") ? 8 * MIB : 64 * MIB);
        long ofOthers = lacking.equals("node") ? 63 * MIB : 0;
        disk.add(ofOthers);
        connect(lacking.equals("folder") ? folder.resolve("none") : folder, lacking.equals("disk") ? 1L << 60 : 0);
        sendWhileTheNodeReads();
        assertThat(sent).isLessThan(REQUESTS);

        pass(FlowControl.STALL_SECONDS + 2);
        sendWhileTheNodeReads();

        assertThat(readAll()).isEqualTo(repliesOf(ran)).contains(word(0), REFUSAL);
        assertThat(channel.isOpen()).isFalse();
        disk.release(ofOthers);
    }

    @Test
    void aPipelineGoesOnWhenOthersHaveMadeRoom() throws IOException {
        disk.add(disk.maxBytes());
        connect(folder, 0);
        sendWhileTheNodeReads();
        pass(5);
        disk.release(disk.maxBytes());
        pass(2);
        sendWhileTheNodeReads();

        assertThat(readAll()).isEqualTo(repliesOf(REQUESTS));
    }

    @ParameterizedTest
    @CsvSource({"40, 2000000, true", "49, 100, true", "49, 2000000, false"})
    void repliesWithoutAReservationAreBoundedToo(long mibOfOthers, int bytes, boolean isSent) throws IOException {
        connect(folder, 0);
        port.unsent().add(mibOfOthers * MIB);

        echo("v".repeat(bytes));

        assertThat(readAll().contains("v".repeat(bytes))).isEqualTo(isSent);
        assertThat(channel.isOpen()).isEqualTo(isSent);
    }

    @Test
    void aReplyWithoutNetworkMemoryClosesItsConnection() throws IOException {
        connect(folder, 0);
        channel.config().setAllocator(new PooledByteBufAllocator() {
            @Override
            public ByteBuf ioBuffer(int initialCapacity, int maxCapacity) {
                throw new OutOfMemoryError("no direct memory");
            }
        });
        echo("v");
        work();

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatNeverReadsIsClosed() throws IOException {
        connect(folder, 0);
        sendWhileTheNodeReads();
        pass(2 * FlowControl.STALL_SECONDS + 4);

        assertThat(channel.isOpen()).isFalse();
    }
}
