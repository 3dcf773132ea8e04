package io.dotkv.peers;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A gRPC connection whose messages are plain bytes. Answers arrive on the event loop. */
final class GrpcConnection {
    private final ManagedChannel channel;

    GrpcConnection(int port, EventLoop loop) {
        this(new InetSocketAddress(Target.HOST, port), loop);
    }

    GrpcConnection(InetSocketAddress address, EventLoop loop) {
        channel = NettyChannelBuilder.forAddress(address)
                .usePlaintext()
                .directExecutor()
                .eventLoopGroup(loop)
                .channelType(EpollSocketChannel.class)
                .disableRetry()
                .build();
    }

    static MethodDescriptor<byte[], byte[]> method(MethodType type, String name) {
        return MethodDescriptor.newBuilder(new Plain(), new Plain())
                .setType(type)
                .setFullMethodName(name)
                .build();
    }

    ClientCall<byte[], byte[]> start(MethodDescriptor<byte[], byte[]> method, ClientCall.Listener<byte[]> listener) {
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(listener, new Metadata());
        call.request(Integer.MAX_VALUE);
        return call;
    }

    /** Makes a unary call. */
    void call(
            MethodDescriptor<byte[], byte[]> method,
            ProtoWriter request,
            Consumer<ProtoReader> answered,
            Consumer<String> failed) {
        ClientCall<byte[], byte[]> call = start(method, new ClientCall.Listener<>() {
            private byte[] answer = {};

            @Override
            public void onMessage(byte[] message) {
                answer = message;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.isOk()) {
                    answered.accept(new ProtoReader(answer));
                } else {
                    failed.accept(describe(status));
                }
            }
        });
        call.sendMessage(request.toBytes());
        call.halfClose();
    }

    static String describe(Status status) {
        return status.getCode() + ": " + status.getDescription();
    }

    void close() {
        channel.shutdownNow();
    }

    private static final class Plain implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new Outgoing(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                byte[] message = new byte[stream.available()];
                stream.readNBytes(message, 0, message.length);
                return message;
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }

    /** With these two interfaces, gRPC copies a message once, into a buffer of the right size. */
    private static final class Outgoing extends ByteArrayInputStream implements KnownLength, Drainable {
        Outgoing(byte[] message) {
            super(message);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }
}
