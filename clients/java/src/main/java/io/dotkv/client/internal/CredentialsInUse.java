package io.dotkv.client.internal;

import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.dotkv.client.internal.ChannelSecurity.ClientTls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.protobuf.StatusProto;
import io.netty.channel.ChannelHandler;
import io.netty.util.AsciiString;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives each connection of one channel the newest certificates, and each call the newest token or password. A call that
 * is refused for credentials which have been renewed since fails with {@code UNAVAILABLE}, so that every command
 * retries it as it does after a broken connection. Any thread.
 */
final class CredentialsInUse implements ClientInterceptor, InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final @Nullable Renewable<ClientTls> tls;
    private final Renewable<String> header;
    private volatile @Nullable ClientTls connected;

    /** @param tls null for a channel without TLS, which uses only the interceptor */
    CredentialsInUse(@Nullable Renewable<ClientTls> tls, Renewable<String> header) {
        this.tls = tls;
        this.header = header;
        connected = tls == null ? null : tls.recent();
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        ClientTls newest = Objects.requireNonNull(tls).newest();
        connected = newest;
        return InternalProtocolNegotiators.tls(newest.context(), null, null).newHandler(http2);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                RefusalListener<R> refusals = new RefusalListener<>(listener);
                if (!refusals.sentHeader.isEmpty()) {
                    headers.put(HEADER, refusals.sentHeader);
                }
                super.start(refusals, headers);
            }
        };
    }

    @Override
    public void close() {
        // It holds no resources.
    }

    private final class RefusalListener<R> extends SimpleForwardingClientCallListener<R> {
        private final String sentHeader = header.recent();
        private final @Nullable ClientTls sentCertificates = connected;

        RefusalListener(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.getCode() != Status.Code.UNAUTHENTICATED || !isRenewed(status.asRuntimeException(trailers))) {
                super.onClose(status, trailers);
                return;
            }
            StatusRuntimeException passing =
                    StatusProto.toStatusRuntimeException(StatusProto.fromStatusAndTrailers(status, trailers).toBuilder()
                            .setCode(Code.UNAVAILABLE_VALUE)
                            .build());
            super.onClose(passing.getStatus(), Objects.requireNonNull(passing.getTrailers()));
        }

        private boolean isRenewed(StatusRuntimeException refusal) {
            String reason =
                    FailureDetails.of(refusal).info().map(ErrorInfo::getReason).orElse("");
            // Only for these reasons does the node ask for a new connection.
            return reason.startsWith("CERTIFICATE_")
                    ? tls != null && !tls.newest().equals(sentCertificates)
                    : !header.newest().equals(sentHeader);
        }
    }
}
