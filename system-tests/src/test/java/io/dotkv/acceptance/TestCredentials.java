package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Channels;
import io.dotkv.launcher.Run;
import io.dotkv.net.CertificateFolder;
import io.dotkv.net.CertificateName;
import io.dotkv.tls.TlsFiles;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An authority in a folder, with the certificates, tokens and channels of a test. */
final class TestCredentials implements AutoCloseable {
    private final Path folder;
    private final List<Channels> opened = new ArrayList<>();

    TestCredentials(Path folder) {
        this.folder = folder;
        run(0, "cert create-ca ~/ca --cluster test");
    }

    /** Runs a command, in which ~ stands for the folder. */
    Run run(int exitCode, String line) {
        Run run = Run.of(words(line));
        assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }

    String[] words(String line) {
        return Stream.of(line.split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new);
    }

    /** Creates or renews the folder of a node. */
    void node(String name) {
        run(0, "cert create-node " + name + " --ca ~/ca --host localhost --out ~/" + name);
    }

    String serial(String name) throws IOException {
        return CertificateName.serialOf(
                TlsFiles.read(folder.resolve(name)).chain().getFirst());
    }

    ChannelSecurity of(String name, String token) throws IOException {
        return ChannelSecurity.of(CertificateFolder.read(folder.resolve(name)), token);
    }

    Credentials credentials(String name, String token) {
        return Credentials.certificates(folder.resolve(name)).withToken(token);
    }

    Channel channel(RunningNode node, ChannelSecurity credentials) {
        Channels channels = new Channels(credentials);
        opened.add(channels);
        return channels.to(Endpoint.parse(node.endpoint()));
    }

    @Override
    public void close() {
        opened.forEach(Channels::close);
    }
}
