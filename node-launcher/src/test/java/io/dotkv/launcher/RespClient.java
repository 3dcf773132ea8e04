package io.dotkv.launcher;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A blocking client of RESP2 and RESP3. One thread may send while another reads. */
public final class RespClient implements AutoCloseable {

    private static final int PATIENCE_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;

    public RespClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects to a port of this machine. */
    public static RespClient to(int port) {
        try {
            return new RespClient(new Socket(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a command, and {@linkplain #read reads} a reply. */
    public @Nullable Object call(Object... words) {
        send(words);
        return read();
    }

    /** The same for a reply that is text or an error. */
    public String text(Object... words) {
        return String.valueOf(call(words));
    }

    /** Words are byte arrays, {@link Bytes}, or are sent as their text. */
    public void send(Object... words) {
        write(frame(words));
    }

    public static byte[] frame(Object... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Bytes.utf8("*" + words.length + "\r\n").array());
        for (Object word : words) {
            byte[] bytes = switch (word) {
                case byte[] raw -> raw;
                case Bytes raw -> raw.array();
                default -> Bytes.utf8(word.toString()).array();
            };
            out.writeBytes(Bytes.utf8("$" + bytes.length + "\r\n").array());
            out.writeBytes(bytes);
            out.writeBytes(new byte[] {'\r', '\n'});
        }
        return out.toByteArray();
    }

    public void write(String raw) {
        write(Bytes.utf8(raw).array());
    }

    public void write(byte[] raw) {
        try {
            socket.getOutputStream().write(raw);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next reply as a String, Long, Double, List or null. An error is its text after a minus sign. */
    public @Nullable Object read() {
        return plain(reply());
    }

    private static @Nullable Object plain(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failed(String text, var _) -> "-" + text;
            case Reply.Int(long value) -> Long.valueOf(value);
            case Reply.Real(double value) -> Double.valueOf(value);
            case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.UTF_8);
            case Reply.Nil _ -> null;
            case Reply.Items items -> {
                List<@Nullable Object> all = new ArrayList<>();
                items.items().forEach(item -> all.add(plain(item)));
                yield all;
            }
        };
    }

    /** The next reply with its types. */
    public Reply reply() {
        try {
            return parse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Reply parse() throws IOException {
        String line = line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new Reply.Status(rest);
            case '-' -> new Reply.Failed(rest);
            case ':' -> Reply.of(Long.parseLong(rest));
            case ',' ->
                new Reply.Real(
                        Double.parseDouble(rest.replace("inf", "Infinity").replace("nan", "NaN")));
            case '_' -> Reply.NIL;
            case '$', '=' -> rest.equals("-1") ? Reply.NIL : bulk(Integer.parseInt(rest));
            case '*' -> rest.equals("-1") ? Reply.NIL_ARRAY : items(Reply.Shape.ARRAY, Integer.parseInt(rest));
            case '~' -> items(Reply.Shape.SET, Integer.parseInt(rest));
            case '>' -> items(Reply.Shape.PUSH, Integer.parseInt(rest));
            case '%' -> items(Reply.Shape.MAP, 2 * Integer.parseInt(rest));
            default -> throw new IOException("no reply: " + line);
        };
    }

    private Reply bulk(int length) throws IOException {
        Reply bulk = Reply.of(Bytes.wrap(in.readNBytes(length)));
        in.skipNBytes(2);
        return bulk;
    }

    private Reply items(Reply.Shape shape, int count) throws IOException {
        List<Reply> items = new ArrayList<>();
        while (items.size() < count) {
            items.add(parse());
        }
        return new Reply.Items(shape, items);
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.write(next);
        }
        in.skipNBytes(1);
        return line.toString(StandardCharsets.UTF_8);
    }

    /** Waits until the server closes the connection; what it has sent before. */
    public String rest() throws IOException {
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        try {
            in.transferTo(rest);
        } catch (SocketException reset) {
            return rest.toString(StandardCharsets.UTF_8);
        }
        return rest.toString(StandardCharsets.UTF_8);
    }

    public Socket socket() {
        return socket;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
