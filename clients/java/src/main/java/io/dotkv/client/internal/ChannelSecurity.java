package io.dotkv.client.internal;

import io.dotkv.client.call.Credentials;
import io.dotkv.net.CertificateFolder;
import io.dotkv.net.Passwords;
import io.dotkv.net.PemReader;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** How a client trusts nodes and proves who it is. Any thread. */
public final class ChannelSecurity {
    /** Without TLS. */
    public static final ChannelSecurity NONE = new ChannelSecurity(NettyChannelBuilder::usePlaintext);

    private final UnaryOperator<NettyChannelBuilder> setUp;

    /** A TLS context, and the content of the files from which it was made. */
    record ClientTls(String texts, SslContext context) {
        static ClientTls read(Path folder) throws IOException {
            return new ClientTls(CertificateFolder.texts(folder), contextOf(CertificateFolder.read(folder)));
        }

        @Override
        public String toString() {
            return "TLS of a client";
        }
    }

    private ChannelSecurity(UnaryOperator<NettyChannelBuilder> setUp) {
        this.setUp = setUp;
    }

    /** Reads the files of the credentials. */
    static ChannelSecurity of(Credentials credentials) throws IOException {
        Renewable<String> header = headerOf(credentials);
        if (!credentials.hasTls()) {
            return header.recent().isEmpty()
                    ? NONE
                    : new ChannelSecurity(
                            builder -> builder.usePlaintext().intercept(new CredentialsInUse(null, header)));
        } else if (credentials.folder().isPresent()) {
            return following(credentials.folder().get(), header);
        }
        CertificateFolder trust = new CertificateFolder(credentials.authorities(), List.of(), Optional.empty());
        return of(Renewable.fixed(new ClientTls("", contextOf(trust))), header);
    }

    /** The header {@code authorization}; empty for none. */
    private static Renewable<String> headerOf(Credentials credentials) throws IOException {
        Path file = credentials.tokenFile().or(credentials::passwordFile).orElse(null);
        if (file == null) {
            return Renewable.fixed(credentials
                    .password()
                    .map(Passwords::header)
                    .orElse(bearer(credentials.token().orElse(""))));
        }
        Renewable.Renewal<String> read = former -> credentials.tokenFile().isPresent()
                ? bearer(tokenIn(file))
                : Passwords.header(Passwords.in(file).get(0));
        // A pipe can be read only once.
        return Files.isRegularFile(file) ? new Renewable<>(read.after(""), read) : Renewable.fixed(read.after(""));
    }

    private static String bearer(String token) {
        return token.isEmpty() ? "" : "Bearer " + token;
    }

    private static SslContext contextOf(CertificateFolder files) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().trustManager(files.serverCheck(true));
        files.key().ifPresent(own -> builder.keyManager(own, files.chain()));
        return GrpcSslContexts.configure(builder)
                .protocols(CertificateFolder.PROTOCOLS)
                .build();
    }

    private static String tokenIn(Path file) throws IOException {
        String token = PemReader.read(file).strip();
        if (!token.matches("[!-~]+")) {
            throw new IOException(file + " has no token, which is one word of ASCII characters");
        }
        return token;
    }

    /** With TLS, and with a token unless that is empty. */
    public static ChannelSecurity of(CertificateFolder files, String token) throws IOException {

        return of(Renewable.fixed(new ClientTls("", contextOf(files))), Renewable.fixed(bearer(token)));
    }

    /**
     * With a folder of certificates, which is read again for each connection.
     *
     * @param header the header {@code authorization}; empty for none
     */
    public static ChannelSecurity following(Path folder, Renewable<String> header) throws IOException {
        // A key may come through a pipe, which can be read only once.
        Path key = folder.resolve(CertificateFolder.KEY);
        if (Files.exists(key) && !Files.isRegularFile(key)) {
            return of(Renewable.fixed(new ClientTls("", contextOf(CertificateFolder.read(folder)))), header);
        }
        return of(
                new Renewable<>(
                        ClientTls.read(folder),
                        former -> former.texts().equals(CertificateFolder.texts(folder))
                                ? former
                                : ClientTls.read(folder)),
                header);
    }

    private static ChannelSecurity of(Renewable<ClientTls> tls, Renewable<String> header) {
        return new ChannelSecurity(builder -> {
            CredentialsInUse inUse = new CredentialsInUse(tls, header);
            InternalNettyChannelBuilder.setProtocolNegotiatorFactory(builder, () -> inUse);
            return builder.intercept(inUse);
        });
    }

    NettyChannelBuilder applyTo(NettyChannelBuilder builder) {
        return setUp.apply(builder);
    }
}
