package io.dotkv.transfer;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A server that answers commands from a table. It quotes one that it does not know, as Redis does. */
final class CannedRedis implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Map<String, String> replies = new ConcurrentHashMap<>();
    private final Map<String, Runnable> breaks = new ConcurrentHashMap<>();

    CannedRedis() throws IOException {
        Thread.startVirtualThread(this::accept);
    }

    /** Answers the commands that begin with these words, in RESP with spaces for the ends of lines. */
    CannedRedis on(String words, String reply) {
        replies.put(words, reply.replace(" ", "\r\n") + "\r\n");
        return this;
    }

    /** The same with one bulk string of ASCII. */
    void onText(String words, String text) {
        replies.put(words, "$" + text.length() + "\r\n" + text + "\r\n");
    }

    /** Closes the connection that first sends exactly this command, after it has run the action. */
    CannedRedis breakAt(String command, Runnable action) {
        breaks.put(command, action);
        return this;
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                Thread.startVirtualThread(() -> serve(socket));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void serve(Socket socket) {
        try (RespClient client = new RespClient(socket)) {
            while (client.read() instanceof List<?> words) {
                String line = words.stream().map(String::valueOf).collect(Collectors.joining(" "));
                Runnable action = breaks.remove(line);
                if (action != null) {
                    action.run();
                    return;
                }
                client.write(replies.keySet().stream()
                        .filter(line::startsWith)
                        .findAny()
                        .map(replies::get)
                        .orElse("-ERR unknown command " + line + "\r\n"));
            }
        } catch (IOException | UncheckedIOException gone) {
            // The client has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
