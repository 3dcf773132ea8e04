package io.dotkv.redis.port;

import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.net.HostPort;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.ItemSpool;
import io.dotkv.redis.port.PortStatistics.Cut;
import io.dotkv.redis.resp.BadFrameException;
import io.dotkv.redis.resp.ReplyEncoder;
import io.dotkv.redis.resp.RequestDecoder;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Queueing;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.shard.LocalShard;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.DeniedException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection: passes requests from the socket to the session, and replies back.
 *
 * <p>The input ends when the client closes it, a frame is malformed, or the node stops. The requests that have arrived
 * completely are still answered. Only a blocking command that waits is given up.
 *
 * <p>A client may send a long pipeline without reading, until there is no room for its unread replies. It then gets an
 * error for each request that has not run. One error would not be enough, because client libraries read a reply to
 * every request before they report any error.
 *
 * <p>Threading: the event loop of the connection.
 */
@SuppressWarnings("NullAway.Init") // Netty calls handlerAdded before anything else.
public final class ClientConnection extends ChannelDuplexHandler
        implements ReplyChannel, ItemSpool, FlowControl.FlowListener {

    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final long ENDING_POLL_MILLIS = 5;
    private static final Reply UNREAD = Reply.Failed.notApplied(
            "The node has no room for more unread replies. Send shorter pipelines. (OVERLOADED)");

    private final RedisPort port;
    private final OpenConnection connection;
    private final long id;
    private final @Nullable LocalShard shard;
    private final long openedNanos = System.nanoTime();
    private final ClientProfile profile = new ClientProfile();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final IdentityHashMap<List<Reply>, SpooledItems> spooled = new IdentityHashMap<>(0);
    private RequestDecoder decoder = new RequestDecoder();
    private ChannelHandlerContext context;
    private Session session;
    private ClientLogin login;
    private ReplyBuffer replies;
    private ReplyEncoder encoder;
    private FlowControl flow;
    private State state = State.READING;
    private @Nullable Reply lastWords;
    private long readNanos = openedNanos;
    private long owedErrors;
    private long countedBytes;
    private boolean hasRead;

    /** Whether the session is idle because its next command waits until the client has read earlier replies. */
    private boolean wasUnwritable;

    private enum State {
        READING,
        /** The connection answers the requests that it has. */
        ENDING,
        /** The connection answers requests with errors and runs none, until the client has read all replies. */
        REFUSING,
        /** The connection sends its remaining replies. */
        FLUSHING,
        CLOSED
    }

    /** @param shard null for a connection of the first port */
    ClientConnection(RedisPort port, OpenConnection connection, long id, @Nullable LocalShard shard) {
        this.shard = shard;
        this.port = port;
        this.connection = connection;
        this.id = id;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        ClientMemory memory = port.sessions().databases().settings().memory();
        replies = new ReplyBuffer(added, memory.replies(), port.unsent(), port.spool(), this::review);
        encoder = new ReplyEncoder(replies);
        flow = new FlowControl(added.channel(), memory, replies, this);
        session = port.sessions().open(this, new LoopScheduler(added.channel().eventLoop()), null);
        if (shard != null) {
            session.share(shard.connect(HostPort.parse(localAddress()).host(), profile()::miscountsPrimaries));
        }
        login = new ClientLogin(port, connection, session, () -> cut(Cut.CREDENTIALS));
        lastWords = login.byConnection().orElse(null);
        port.add(added.channel().eventLoop(), this);
        added.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        var _ = added.channel().closeFuture().addListener(_ -> {
            state = State.CLOSED;
            // Release in a later task, because a failed write closes the channel during a call of the session.
            session.scheduler().execute(this::release);
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!hasRead) {
                hasRead = true;
                answerOtherProtocol(bytes);
            }
            if (state == State.READING && lastWords != null) {
                refuse(Cut.CREDENTIALS, lastWords);
            }
            if (state == State.READING) {
                flow.noteRead();
            }
            readNanos = System.nanoTime();
            port.statistics().inputBytes().add(bytes.readableBytes());
            decode(bytes.nioBuffer());
        } catch (BadFrameException broken) {
            refuse(Cut.PROTOCOL_ERROR, broken.reply());
        } finally {
            bytes.release();
        }
        dispatch();
        requireRoomForPart();
    }

    private void answerOtherProtocol(ByteBuf first) {
        OtherProtocols.Answer answer = OtherProtocols.answerTo(first);
        if (answer != null && state == State.READING) {
            port.statistics().cut(answer.why());
            replies.room(answer.text().length()).writeCharSequence(answer.text(), StandardCharsets.US_ASCII);
            close();
        }
    }

    private void decode(ByteBuffer in) {
        while (state == State.REFUSING && decoder.next(in, false) != null) {
            owedErrors++;
        }
        Request request;
        while (state == State.READING && (request = decoder.next(in, login.isStranger())) != null) {
            if (OtherProtocols.isHttp(request)) {
                cut(Cut.HTTP);
                return;
            }
            session.submit(request);
            flow.noteRequest();
            if (login.isStranger()) {
                // A stranger, a client that has not logged in, may send only small requests. Run this request now: if
                // it is AUTH, the next one is decoded with the larger limits of a user.
                dispatch();
            }
        }
    }

    private void dispatch() {
        if (state == State.READING || state == State.ENDING) {
            session.dispatch();
        } else if (state == State.REFUSING) {
            replies.flushSoon();
        }
    }

    @Override
    public void granted() {
        account();
    }

    @Override
    public boolean isWorking() {
        return session.isRunning() && !session.isBlocked();
    }

    @Override
    public void stalled(boolean isInTheWay) {
        if (isInTheWay || state != State.READING || !flow.isPaused() || !wasUnwritable) {
            cut(Cut.SLOW_CLIENT);
            return;
        }
        port.statistics().cut(Cut.NO_ROOM);
        state = State.REFUSING;
        owedErrors = session.unanswered();
        session.close();
        account();
    }

    private void requireRoomForPart() {
        if (decoder.heldBytes() <= FlowControl.SMALL_BYTES) {
            return;
        }
        try {
            login.bytes().requireRoom();
        } catch (DeniedException denial) {
            login.record(denial);
            refuse(Cut.NO_ROOM, ClientLogin.errorOf(denial));
        }
    }

    @Override
    public void began(@Nullable CommandSpec command, Request request) {
        profile.began(command, request);
    }

    @Override
    public void send(Reply reply, @Nullable CommandSpec command) {
        write(reply, command, false);
    }

    @Override
    public void push(Reply message) {
        write(message, null, true);
    }

    private void write(Reply reply, @Nullable CommandSpec command, boolean isPush) {
        if (state == State.FLUSHING || state == State.CLOSED) {
            return;
        }
        if (!isPush) {
            port.statistics().answered(command, reply);
        }
        if (login.isStranger() && Errors.hasCode(reply, "NOAUTH")) {
            login.recordRefusal();
        }
        if (holdsTooMuch(isPush)) {
            cut(Cut.SLOW_CLIENT);
        } else if (isPush || profile.takes(command)) {
            encode(reply, isPush);
        }
    }

    private void encode(Reply reply, boolean isPush) {
        try {
            if (reply instanceof Reply.Items rest && !spooled.isEmpty() && spooled.containsKey(rest.items())) {
                spooled.remove(rest.items()).write(rest, session.protocol() == 3, replies);
            } else {
                encoder.write(reply, session.protocol() == 3);
            }
            replies.flushSoon();
            if (replies.isOverdrawn(isPush)) {
                cut(Cut.NO_ROOM);
            }
        } catch (OutOfMemoryError noNetworkMemory) {
            exceptionCaught(context, noNetworkMemory);
        }
    }

    /** Commands wait until their client reads, but messages cannot. A stranger may leave only a few bytes unread. */
    private boolean holdsTooMuch(boolean isPush) {
        if (login.isStranger()) {
            return replies.unsentBytes() > FlowControl.SMALL_BYTES;
        }
        return isPush && replies.unsentBytes() > ReplyBuffer.MAX_BYTES;
    }

    @Override
    public ItemSpool spool() {
        return this;
    }

    @Override
    public CompletionStage<Boolean> moveFrom(PackedItems items, Reply.Shape shape) {
        return state == State.CLOSED
                ? CompletableFuture.completedFuture(false)
                : spooled.computeIfAbsent(items, _ -> new SpooledItems(port.spool()))
                        .moveFrom(items, shape, session.protocol() == 3, context.executor());
    }

    @Override
    public void clearSpool() {
        if (!spooled.isEmpty()) {
            spooled.values().forEach(SpooledItems::discard);
            spooled.clear();
        }
    }

    @Override
    public void flush() {
        account();
    }

    @Override
    public CompletionStage<Boolean> sent() {
        return state == State.FLUSHING || state == State.CLOSED
                ? CompletableFuture.completedFuture(false)
                : replies.sent();
    }

    /** Sends bytes that are no reply, and tells as {@link #sent} whether they have left. */
    CompletionStage<Boolean> sendRaw(byte[] bytes) {
        for (int at = 0;
                at < bytes.length && state != State.FLUSHING && state != State.CLOSED;
                at += ReplyQueue.CHUNK_BYTES) {
            int count = Math.min(ReplyQueue.CHUNK_BYTES, bytes.length - at);
            replies.room(count).writeBytes(bytes, at, count);
        }
        return sent();
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = (state == State.READING || state == State.ENDING) && replies.isWritable();
        wasUnwritable = !isWritable;
        return isWritable;
    }

    @Override
    public void close() {
        if (state != State.CLOSED) {
            state = State.FLUSHING;
            replies.flushSoon();
        }
    }

    /**
     * Is called when the node closes the connection to make room for others, or because the client's certificate has
     * expired.
     */
    @Override
    public void close(ChannelHandlerContext ignored, ChannelPromise promise) {
        var _ = finish().thenRun(promise::trySuccess);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ignored, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            var _ = finish();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof DecoderException)) {
            LOG.error("The Redis connection of {} is closed after an error", login.peer(), cause);
        }
        abort();
    }

    /** Takes no more requests; completes when the connection is closed. */
    CompletableFuture<Void> finish() {
        if (state == State.READING) {
            state = State.ENDING;
            decoder = new RequestDecoder();
            closeWhenAnswered();
        } else if (state == State.REFUSING) {
            decoder = new RequestDecoder();
            close();
        }
        return closed;
    }

    private void closeWhenAnswered() {
        if (state != State.ENDING) {
            return;
        }
        if (!session.isIdle() && !session.isBlocked()) {
            var _ = context.executor().schedule(this::closeWhenAnswered, ENDING_POLL_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (lastWords != null && !session.isBlocked()) {
            encoder.write(lastWords, false);
        }
        close();
        session.close();
    }

    private void refuse(Cut why, Reply error) {
        port.statistics().cut(why);
        lastWords = error;
        var _ = finish();
    }

    private void cut(Cut why) {
        if (state != State.CLOSED) {
            port.statistics().cut(why);
            LOG.debug("The Redis connection of {} is closed: {}", login.peer(), why);
            abort();
        }
    }

    /** Closes the connection at once. Requests that have not begun are not run, and unsent replies are dropped. */
    public void abort() {
        state = State.CLOSED;
        connection.abort();
    }

    /** Is called after replies have gone to the socket. */
    private void review() {
        port.statistics().outputBytes().add(replies.sentBytes() - countedBytes);
        countedBytes = replies.sentBytes();
        for (; owedErrors > 0 && state != State.CLOSED && replies.isWritable(); owedErrors--) {
            encoder.write(UNREAD, false);
            replies.flushSoon();
        }
        if ((state == State.FLUSHING || state == State.REFUSING) && replies.unsentBytes() == 0) {
            state = State.CLOSED;
            var _ = context.close();
        }
        if (wasUnwritable && replies.isWritable()) {
            wasUnwritable = false;
            dispatch();
        }
        account();
    }

    private void account() {
        if (state == State.CLOSED) {
            return;
        }
        login.bytes().hold(session.backlogBytes() + decoder.heldBytes() + queuedBytes() + replies.heldBytes());
        flow.update(session.backlogBytes(), decoder.announcedBytes(), queuedBytes(), login.bytes());
        connection.setBusy(!session.isIdle()
                || decoder.heldBytes() + replies.unsentBytes() > 0
                || session.isSubscribed()
                || session.isMonitor()
                || session.queuedCommands() >= 0);
    }

    private long queuedBytes() {
        Queueing queue = session.queueing();
        return queue == null ? 0 : queue.sizeBytes();
    }

    private void release() {
        session.close();
        login.end();
        replies.discard();
        clearSpool();
        flow.release();
        port.remove(context.channel().eventLoop(), this);
        closed.complete(null);
    }

    /** An id that is unique among the connections that this process has had. */
    public long id() {
        return id;
    }

    public Session session() {
        return session;
    }

    public ClientLogin login() {
        return login;
    }

    public ClientProfile profile() {
        return profile;
    }

    public String localAddress() {
        return String.valueOf(context.channel().localAddress()).replaceFirst("^.*/", "");
    }

    public long ageSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - openedNanos);
    }

    public long idleSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - readNanos);
    }

    public long unsentBytes() {
        return replies.unsentBytes();
    }
}
