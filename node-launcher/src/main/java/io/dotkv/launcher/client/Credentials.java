package io.dotkv.launcher.client;

import io.dotkv.launcher.tls.TlsFiles;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** How a client trusts nodes and proves who it is. Immutable. */
public final class Credentials {
    /** Without TLS. */
    public static final Credentials NONE = new Credentials(null, "");

    private final @Nullable SslContext tls;
    private final String token;

    private Credentials(@Nullable SslContext tls, String token) {
        this.tls = tls;
        this.token = token;
    }

    /** With TLS, and with a token unless that is empty. */
    public static Credentials of(TlsFiles files, String token) throws IOException {
        Channels.quietLogs();
        return new Credentials(files.clientContext(), token);
    }

    NettyChannelBuilder applyTo(NettyChannelBuilder builder) {
        if (!token.isEmpty()) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
            builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        }
        return tls == null ? builder.usePlaintext() : builder.sslContext(tls);
    }
}
