package io.dotkv.peers;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Cassandra by prepared statements at QUORUM. With three nodes each is a replica of every key, so no routing by token
 * is needed. Source: Cassandra's native_protocol_v4.spec.
 */
final class CqlConnection implements Target {
    private static final int VERSION = 4;
    private static final int HEADER_BYTES = 9;
    private static final int ERROR = 0;
    private static final int STARTUP = 1;
    private static final int QUERY = 7;
    private static final int PREPARE = 9;
    private static final int EXECUTE = 10;
    private static final int QUORUM = 4;
    private static final int HAS_WARNINGS = 8;
    private static final int WITH_VALUES_WITHOUT_METADATA = 3;
    private static final List<String> SCHEMA = List.of(
            "CREATE KEYSPACE IF NOT EXISTS bench"
                    + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
            "CREATE TABLE IF NOT EXISTS bench.kv (k blob PRIMARY KEY, v blob)");

    private record Waiting(Consumer<ByteBuf> answered, Consumer<String> failed) {}

    private final List<Waiting> byStream = new ArrayList<>();
    private final Deque<Integer> freeStreams = new ArrayDeque<>();
    private final EventLoop loop;
    private final TcpConnection connection;
    private final byte[] insert;
    private final byte[] select;

    CqlConnection(int port, EventLoop loop, boolean createsSchema)
            throws InterruptedException, ExecutionException, TimeoutException {
        this.loop = loop;
        connection = new TcpConnection(port, loop, this::read);
        try {
            await(STARTUP, body -> shortString(shortString(body.writeShort(1), "CQL_VERSION"), "3.0.0"), _ -> true);
            for (String statement : createsSchema ? SCHEMA : List.<String>of()) {
                await(
                        QUERY,
                        body -> longString(body, statement).writeShort(QUORUM).writeByte(0),
                        _ -> true);
            }
            insert = prepare("INSERT INTO bench.kv (k, v) VALUES (?, ?)");
            select = prepare("SELECT v FROM bench.kv WHERE k = ?");
        } catch (ExecutionException | TimeoutException notReady) {
            connection.close();
            throw notReady;
        }
    }

    private byte[] prepare(String statement) throws InterruptedException, ExecutionException, TimeoutException {
        return await(PREPARE, body -> longString(body, statement), result -> {
            byte[] id = new byte[result.skipBytes(Integer.BYTES).readUnsignedShort()];
            result.readBytes(id);
            return id;
        });
    }

    private <T> T await(int opcode, Consumer<ByteBuf> body, Function<ByteBuf, T> decode)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<T> result = new CompletableFuture<>();
        Waiting waiting = new Waiting(
                answer -> result.complete(decode.apply(answer)),
                reason -> result.completeExceptionally(new IOException(reason)));
        loop.execute(() -> request(opcode, body, waiting));
        return result.get(TcpConnection.SETUP_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void send(Operation operation) {
        Consumer<ByteBuf> answered =
                operation.isGet() ? rows -> operation.found(valueBytes(rows)) : _ -> operation.stored();
        request(EXECUTE, body -> execute(operation, body), new Waiting(answered, operation::failed));
    }

    private void execute(Operation operation, ByteBuf body) {
        byte[] statement = operation.isGet() ? select : insert;
        body.writeShort(statement.length).writeBytes(statement);
        body.writeShort(QUORUM).writeByte(WITH_VALUES_WITHOUT_METADATA).writeShort(operation.isGet() ? 1 : 2);
        body.writeInt(operation.key().length).writeBytes(operation.key());
        if (!operation.isGet()) {
            body.writeInt(operation.value().length).writeBytes(operation.value());
        }
    }

    /** The kind of the result, its flags and its number of columns precede the rows. */
    private static int valueBytes(ByteBuf rows) {
        return rows.skipBytes(3 * Integer.BYTES).readInt() == 0 ? -1 : rows.readInt();
    }

    private void request(int opcode, Consumer<ByteBuf> body, Waiting waiting) {
        if (freeStreams.isEmpty()) {
            freeStreams.push(byStream.size());
            byStream.add(waiting);
        }
        int stream = freeStreams.pop();
        byStream.set(stream, waiting);
        ByteBuf output = connection.output();
        output.writeByte(VERSION)
                .writeByte(0)
                .writeShort(stream)
                .writeByte(opcode)
                .writeInt(0);
        int start = output.writerIndex();
        body.accept(output);
        output.setInt(start - Integer.BYTES, output.writerIndex() - start);
    }

    private boolean read(ByteBuf input) {
        if (!input.isReadable(HEADER_BYTES)) {
            return false;
        }
        int flags = input.skipBytes(1).readByte();
        int stream = input.readShort();
        int opcode = input.readByte();
        int bodyBytes = input.readInt();
        if (!input.isReadable(bodyBytes)) {
            return false;
        }
        ByteBuf body = input.readSlice(bodyBytes);
        for (int warnings = (flags & HAS_WARNINGS) == 0 ? 0 : body.readShort(); warnings > 0; warnings--) {
            body.skipBytes(body.readUnsignedShort());
        }
        Waiting waiting = byStream.get(stream);
        freeStreams.push(stream);
        if (opcode == ERROR) {
            int messageBytes = body.skipBytes(Integer.BYTES).readUnsignedShort();
            waiting.failed().accept(body.readString(messageBytes, StandardCharsets.UTF_8));
        } else {
            waiting.answered().accept(body);
        }
        return true;
    }

    private static ByteBuf shortString(ByteBuf body, String text) {
        return body.writeShort(text.length()).writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static ByteBuf longString(ByteBuf body, String text) {
        return body.writeInt(text.length()).writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        connection.close();
    }
}
