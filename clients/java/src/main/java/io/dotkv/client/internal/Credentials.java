package io.dotkv.client.internal;

import io.dotkv.tls.TlsFiles;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** How a client trusts nodes and proves who it is. Any thread. */
public final class Credentials {
    /** Without TLS. */
    public static final Credentials NONE = new Credentials(NettyChannelBuilder::usePlaintext);

    private final UnaryOperator<NettyChannelBuilder> setUp;

    /** A TLS context, and the content of the files from which it was made. */
    record ClientTls(String texts, SslContext context) {
        static ClientTls read(Path folder) throws IOException {
            return new ClientTls(TlsFiles.texts(folder), TlsFiles.read(folder).clientContext());
        }

        @Override
        public String toString() {
            return "TLS of a client";
        }
    }

    private Credentials(UnaryOperator<NettyChannelBuilder> setUp) {
        this.setUp = setUp;
    }

    /** With TLS, and with a token unless that is empty. */
    public static Credentials of(TlsFiles files, String token) throws IOException {
        Channels.quietLogs();
        return of(Renewable.fixed(new ClientTls("", files.clientContext())), Renewable.fixed(token));
    }

    /** The same with a folder of certificates, which is read again for each connection. */
    public static Credentials following(Path folder, Renewable<String> token) throws IOException {
        Channels.quietLogs();
        // A key may come through a pipe, which can be read only once.
        Path key = folder.resolve(TlsFiles.KEY);
        if (Files.exists(key) && !Files.isRegularFile(key)) {
            return of(Renewable.fixed(new ClientTls("", TlsFiles.read(folder).clientContext())), token);
        }
        return of(
                new Renewable<>(
                        ClientTls.read(folder),
                        former -> former.texts().equals(TlsFiles.texts(folder)) ? former : ClientTls.read(folder)),
                token);
    }

    private static Credentials of(Renewable<ClientTls> tls, Renewable<String> token) {
        return new Credentials(builder -> {
            CredentialsInUse inUse = new CredentialsInUse(tls, token);
            InternalNettyChannelBuilder.setProtocolNegotiatorFactory(builder, () -> inUse);
            return builder.intercept(inUse);
        });
    }

    NettyChannelBuilder applyTo(NettyChannelBuilder builder) {
        return setUp.apply(builder);
    }
}
