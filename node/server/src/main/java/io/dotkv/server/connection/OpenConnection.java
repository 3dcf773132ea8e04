package io.dotkv.server.connection;

import io.dotkv.tls.CertificateChain;
import io.grpc.Attributes;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of an accepted connection. Records how long it has been idle, and who is at its other end.
 *
 * <p>Threading: the handler runs on the loop of the connection, the rest on any thread.
 */
public final class OpenConnection extends ChannelInboundHandlerAdapter {
    /** The attribute of a call that has its connection. */
    public static final Attributes.Key<OpenConnection> KEY = Attributes.Key.create("dotkv-connection");

    private static final long GRACE_SECONDS = 5;
    private static final int MAX_ATTEMPTS = 5;

    private final Channel channel;
    private final SocketAddress from;
    private final LongSupplier nanoTime;
    private final long openedNanos;
    private volatile long lastReadNanos;
    private volatile boolean peer;
    private volatile boolean reflected;
    private @Nullable String onlyCall;
    private volatile boolean busy;
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean trusted;
    private volatile boolean encrypted;
    private volatile CertificateChain chain = CertificateChain.NONE;
    private final AtomicLong unreadBytes = new AtomicLong();
    private final AtomicBoolean leaving = new AtomicBoolean();

    OpenConnection(Channel channel, LongSupplier nanoTime) {
        this.channel = channel;
        this.from = channel.remoteAddress();
        this.nanoTime = nanoTime;
        this.openedNanos = nanoTime.getAsLong();
        this.lastReadNanos = openedNanos;
    }

    public SocketAddress from() {
        return from;
    }

    public EventLoop loop() {
        return channel.eventLoop();
    }

    /** Counts its large answers that have not gone out. */
    AtomicLong unreadBytes() {
        return unreadBytes;
    }

    public InetAddress address() {
        return from instanceof InetSocketAddress internet ? internet.getAddress() : InetAddress.getLoopbackAddress();
    }

    /** Notes that it has authenticated, or need not. */
    public void trust() {
        if (!trusted) {
            trusted = true;
        }
    }

    public boolean isTrusted() {
        return trusted;
    }

    /** Counts an attempt to authenticate. A stranger has only a few, since checking a signature takes long. */
    public boolean mayTryToken() {
        if (trusted || attempts.incrementAndGet() <= MAX_ATTEMPTS) {
            return true;
        }
        leaveSoon();
        return false;
    }

    /** Notes the result of the TLS handshake. The connection ends when the chain expires, so that a newer one comes. */
    void encryptedFor(CertificateChain client) {
        encrypted = true;
        chain = client;
        if (client.expiresAt().isBefore(Instant.MAX)) {
            long leftMillis = Instant.now().until(client.expiresAt(), ChronoUnit.MILLIS);
            Future<?> expiry = channel.eventLoop().schedule(this::leaveSoon, leftMillis, TimeUnit.MILLISECONDS);
            var _ = channel.closeFuture().addListener(_ -> expiry.cancel(false));
        }
    }

    public boolean isEncrypted() {
        return encrypted;
    }

    /** The certificate of the client, which a trusted authority has signed, and its issuers. */
    public CertificateChain chain() {
        return chain;
    }

    /** Tells the client to connect anew, and cuts off the calls that do not end within a few seconds. */
    public void leaveSoon() {
        if (leaving.compareAndSet(false, true)) {
            leave();
            var _ = channel.eventLoop().schedule(this::abort, GRACE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Closes the socket, and drops what was not sent. */
    public void abort() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        context.fireUserEventTriggered(
                event instanceof ProtocolNegotiationEvent begin
                        ? InternalProtocolNegotiationEvent.withAttributes(
                                begin,
                                InternalProtocolNegotiationEvent.getAttributes(begin).toBuilder()
                                        .set(KEY, this)
                                        .build())
                        : event);
    }

    /** Notes that another node calls through it: it is never closed for being idle. */
    void isOfPeer() {
        peer = true;
    }

    /** Notes that its client has asked for the node's protos. */
    void noteReflection() {
        reflected = true;
    }

    /** Notes a call for {@link OlderDumps}. Returns the method of the first call at the second, and otherwise "". */
    synchronized String noteCall(String method) {
        String before = onlyCall;
        onlyCall = before == null ? method : "";
        return before == null ? "" : before;
    }

    boolean hasReflected() {
        return reflected;
    }

    /**
     * How long nothing was read from a client without any call under way; negative when it must not be closed. What a
     * stranger sends does not count.
     */
    long idleNanos(long nowNanos) {
        if (!trusted) {
            return nowNanos - openedNanos;
        }
        return isUnused() ? nowNanos - lastReadNanos : -1;
    }

    /** Whether it is that of a client, and has no call under way. */
    boolean isUnused() {
        return !peer && !busy && !hasCalls();
    }

    /** Notes whether a client of HTTP/1 or a {@link SidePort} waits for something, which counts as a call. */
    public void setBusy(boolean now) {
        if (busy != now) {
            busy = now;
        }
    }

    private boolean hasCalls() {
        @Nullable Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        return http2 != null && http2.connection().numActiveStreams() > 0;
    }

    /** Tells the client to connect anew, and closes; a call that has begun meanwhile is finished before. */
    private void leave() {
        channel.eventLoop().execute(() -> {
            var _ = channel.close();
        });
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        lastReadNanos = nanoTime.getAsLong();
        context.fireChannelReadComplete();
    }
}
