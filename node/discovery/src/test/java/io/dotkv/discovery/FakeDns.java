package io.dotkv.discovery;

import com.google.common.base.Splitter;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A DNS server on loopback that speaks UDP. */
final class FakeDns implements AutoCloseable {
    private static final int HEADER_BYTES = 12;

    private final List<Known> records = new CopyOnWriteArrayList<>();
    private final DatagramSocket socket;

    private record Known(String name, int type, ByteBuffer data) {}

    FakeDns() {
        try {
            socket = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().start(this::serve);
    }

    HostPort address() {
        return new HostPort("127.0.0.1", socket.getLocalPort());
    }

    void address(String name, String literal) {
        byte[] address = InetAddress.ofLiteral(literal).getAddress();
        records.add(new Known(name, address.length == 4 ? 1 : 28, ByteBuffer.wrap(address)));
    }

    void service(String name, String target, int port) {
        ByteArrayDataOutput data = ByteStreams.newDataOutput();
        data.writeInt(0); // priority and weight
        data.writeShort(port);
        for (String label : Splitter.on('.').omitEmptyStrings().split(target)) {
            data.writeByte(label.length());
            data.write(label.getBytes(StandardCharsets.US_ASCII));
        }
        data.writeByte(0);
        records.add(new Known(name, 33, ByteBuffer.wrap(data.toByteArray())));
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                socket.receive(query);
                byte[] answer = answer(query.getData());
                socket.send(new DatagramPacket(answer, answer.length, query.getSocketAddress()));
            }
        } catch (IOException closed) {
            socket.close();
        }
    }

    private byte[] answer(byte[] query) {
        List<String> labels = new ArrayList<>();
        int at = HEADER_BYTES;
        for (; query[at] != 0; at += query[at] + 1) {
            labels.add(new String(query, at + 1, query[at], StandardCharsets.US_ASCII));
        }
        int type = query[at + 2];
        List<Known> named = records.stream()
                .filter(record -> record.name.equals(String.join(".", labels)))
                .toList();
        List<Known> found = named.stream().filter(record -> record.type == type).toList();
        ByteArrayDataOutput answer = ByteStreams.newDataOutput();
        answer.write(query, 0, 2);
        answer.writeShort(named.isEmpty() ? 0x8183 : 0x8180); // no such name, or no error
        List.of(1, found.size(), 0, 0).forEach(answer::writeShort);
        answer.write(query, HEADER_BYTES, at + 5 - HEADER_BYTES);
        for (Known record : found) {
            // The name of the question, the class IN, and an hour to live.
            List.of(0xC00C, type, 1, 0, 3600, record.data.capacity()).forEach(answer::writeShort);
            for (int i = 0; i < record.data.capacity(); i++) {
                answer.writeByte(record.data.get(i));
            }
        }
        return answer.toByteArray();
    }

    @Override
    public void close() {
        socket.close();
    }
}
