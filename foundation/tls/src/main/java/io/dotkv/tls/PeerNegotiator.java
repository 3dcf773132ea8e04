package io.dotkv.tls;

import com.google.common.base.Throwables;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins each connection to one other node with the newest certificates. While a cluster changes over to TLS, a failed
 * handshake is followed by one connection without it.
 */
public final class PeerNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNegotiator.class);

    private final NodeCertificates certificates;
    private final BooleanSupplier allowsPlaintext;
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    public PeerNegotiator(NodeCertificates certificates, BooleanSupplier allowsPlaintext) {
        this.certificates = certificates;
        this.allowsPlaintext = allowsPlaintext;
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        SslContext tls = certificates.client();
        ChannelHandler negotiation = (allowsPlaintext.getAsBoolean() && hasFailed.getAndSet(false)
                        ? InternalProtocolNegotiators.plaintext()
                        : InternalProtocolNegotiators.tls(tls, null, null))
                .newHandler(http2);
        return new ChannelInboundHandlerAdapter() {
            private CertificateChain peer = CertificateChain.NONE;

            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                context.pipeline().addAfter(context.name(), null, negotiation);
            }

            @Override
            public void channelActive(ChannelHandlerContext context) {
                context.fireChannelActive();
                SslHandler handler = context.pipeline().get(SslHandler.class);
                if (handler != null) {
                    var _ = handler.handshakeFuture().addListener(done -> {
                        if (done.isSuccess()) {
                            peer = TlsFiles.peerOf(tls, handler.engine().getSession());
                        }
                        // Not a part of the handshake, since a resumed session skips its checks.
                        CertificateException refusal = refusalOf(peer);
                        ended(http2.getAuthority(), refusal == null ? done.cause() : refusal);
                        if (refusal != null) {
                            var _ = context.close();
                        }
                    });
                }
                ScheduledFuture<?> check = context.executor()
                        .scheduleWithFixedDelay(
                                () -> {
                                    if (handler == null ? !allowsPlaintext.getAsBoolean() : refusalOf(peer) != null) {
                                        var _ = context.close();
                                    }
                                },
                                1,
                                1,
                                TimeUnit.SECONDS);
                var _ = context.channel().closeFuture().addListener(_ -> check.cancel(false));
            }
        };
    }

    /** Why a connection to this node must end, if it must. */
    private @Nullable CertificateException refusalOf(CertificateChain peer) {
        if (certificates.isRevoked(peer)) {
            return new CertificateException("its certificate is revoked");
        }
        return peer.isExpired() ? new CertificateException("its certificate has expired") : null;
    }

    private void ended(String address, @Nullable Throwable failure) {
        if (!hasFailed.getAndSet(failure != null) && failure != null) {
            LOG.warn(
                    "The TLS handshake with {} failed: {}",
                    address,
                    Objects.requireNonNullElse(
                            Throwables.getRootCause(failure).getMessage(),
                            "it closed the connection; does it run with --certs?"));
        }
    }

    @Override
    public void close() {
        // It holds no resources.
    }
}
