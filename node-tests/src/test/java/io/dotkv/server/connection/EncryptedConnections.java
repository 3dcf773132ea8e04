package io.dotkv.server.connection;

import io.dotkv.tls.CertificateChain;
import io.netty.channel.embedded.EmbeddedChannel;

/** Connections without a socket, as a protocol would get them. */
public final class EncryptedConnections {

    private EncryptedConnections() {}

    /** One whose client has shown no certificate. */
    public static OpenConnection open() {
        OpenConnection connection = new OpenConnection(new EmbeddedChannel(), System::nanoTime);
        connection.encryptedFor(CertificateChain.NONE);
        return connection;
    }
}
