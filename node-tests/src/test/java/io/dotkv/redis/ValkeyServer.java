package io.dotkv.redis;

import io.dotkv.kernel.testkit.Ports;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A process of {@code valkey-server} on loopback, which stores nothing. */
public final class ValkeyServer implements AutoCloseable {

    private static final String MISSING =
            "The comparison with Valkey needs valkey-server 9.1 on the PATH. Run it with make test, which gets that.";

    private final Process process;
    private final int port;

    private ValkeyServer(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Fails where the program is missing, or has a version with other replies. */
    public static ValkeyServer start(Path directory, String... options) throws IOException {
        Path program = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder, "valkey-server"))
                .filter(path -> Files.isExecutable(path) && versionOf(path).contains(" v=9.1."))
                .findFirst()
                .orElseThrow(() -> new AssertionError(MISSING));
        int port = Ports.free(1);
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("valkey.log").toFile())
                .start();
        ValkeyServer server = new ValkeyServer(process, port);
        try {
            Until.isTrue("Valkey answers", server::answers);
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
        return server;
    }

    /** What {@code valkey-cli --rdb} gets from a server on loopback. */
    public static byte[] download(int port, Path file) throws IOException {
        Process cli = new ProcessBuilder("valkey-cli", "-p", "" + port, "--rdb", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(cli.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (cli.onExit().join().exitValue() != 0 || said.contains("error")) {
            throw new AssertionError(said);
        }
        return Files.readAllBytes(file);
    }

    private static String versionOf(Path program) {
        try {
            return new String(
                    new ProcessBuilder(program.toString(), "--version")
                            .start()
                            .getInputStream()
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean answers() {
        try (RespClient client = client()) {
            return client.text("PING").equals("PONG");
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    public RespClient client() {
        return RespClient.to(port);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
