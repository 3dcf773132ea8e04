package io.dotkv.peers;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Valkey by SET and GET, pipelined on one connection. */
final class RespConnection implements Target {
    private static final byte[] SET = "*3\r\n$3\r\nSET\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] GET = "*2\r\n$3\r\nGET\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int CRLF = '\r' << 8 | '\n';

    private final Queue<Operation> waiting = new ArrayDeque<>();
    private final TcpConnection connection;

    RespConnection(int port, EventLoop loop) throws InterruptedException, ExecutionException, TimeoutException {
        connection = new TcpConnection(port, loop, this::read);
    }

    @Override
    public void send(Operation operation) {
        waiting.add(operation);
        ByteBuf output = connection.output().writeBytes(operation.isGet() ? GET : SET);
        write(output, operation.key());
        if (!operation.isGet()) {
            write(output, operation.value());
        }
    }

    private static void write(ByteBuf output, byte[] argument) {
        output.writeByte('$').writeCharSequence(Integer.toString(argument.length), StandardCharsets.US_ASCII);
        output.writeShort(CRLF).writeBytes(argument).writeShort(CRLF);
    }

    private boolean read(ByteBuf input) {
        int lineBytes = input.bytesBefore((byte) '\n');
        if (lineBytes < 0) {
            return false;
        }
        byte type = input.readByte();
        String line = input.readString(lineBytes - 2, StandardCharsets.US_ASCII);
        input.skipBytes(2);
        if (type == '$') {
            int valueBytes = Integer.parseInt(line);
            int rest = valueBytes < 0 ? 0 : valueBytes + 2;
            if (!input.isReadable(rest)) {
                return false;
            }
            input.skipBytes(rest);
            waiting.remove().found(valueBytes);
        } else if (type == '+') {
            waiting.remove().stored();
        } else {
            waiting.remove().failed(line);
        }
        return true;
    }

    @Override
    public void close() {
        connection.close();
    }
}
