package io.dotkv.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamWindowsTest {
    private static final AsciiString PATH = AsciiString.of("/Service/Put");
    private static final int LARGE = 200_000;

    private final List<ByteBuf> kept = new ArrayList<>();
    private final Http2ConnectionHandler transport = new Http2ConnectionHandlerBuilder()
            .frameListener(new Http2FrameAdapter() {
                @Override
                public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
                    kept.add(data.retain());
                    return 0;
                }
            })
            .build();
    private final EmbeddedChannel channel = new EmbeddedChannel(transport);
    private final MemoryAccount requests = new MemoryAccount(1 << 20);
    private final StreamWindows windows = new StreamWindows(
            transport, Map.of(PATH, StreamWindows.Inflow.CLIENT_CALL), requests, new ByteBudget(0), 1 << 20);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 5, 100})
    void aLargeCallWaitsAndHoldsNoBufferOfTheSocketHoweverItsFramesAreCut(int frameBytes) throws Http2Exception {
        OpenConnection connection = new OpenConnection(channel, () -> 0);
        connection.trust();
        channel.pipeline().addFirst(connection);
        ChannelHandlerContext context = channel.pipeline().context(transport);
        MemoryAccount.Reservation other = requests.new Reservation();
        other.resize(2 << 20);
        Http2Stream stream = transport.connection().remote().createStream(1, false);
        ByteBuf read = Unpooled.buffer().writeByte(0).writeInt(LARGE).writeZero(195);

        windows.onHeadersRead(context, 1, new DefaultHttp2Headers().path(PATH), 0, (short) 16, false, 0, false);
        while (read.isReadable()) {
            windows.onDataRead(context, 1, read.readSlice(frameBytes), 0, false);
        }

        assertThat(transport.decoder().flowController().initialWindowSize(stream))
                .isZero();
        assertThat(read.refCnt()).isOne();
        ByteBuf passed = Unpooled.wrappedBuffer(kept.toArray(ByteBuf[]::new));
        assertThat(passed).isEqualTo(read.readerIndex(0));
        passed.release();

        other.release();
        channel.runPendingTasks();
        assertThat(requests.heldBytes()).isGreaterThan(LARGE);
        assertThat(transport.decoder().flowController().initialWindowSize(stream))
                .isEqualTo(StreamWindows.WIDE_BYTES);
    }
}
