package io.dotkv.peers;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;

/**
 * DotKV for YCSB, by unary calls at QUORUM. A record is a map of last-writer-wins registers, so an update changes its
 * fields without a read. The property {@code dotkv.endpoints} lists the nodes as {@code host:port,…}. Scans, which only
 * workload E uses, are not supported.
 *
 * <p>Threading: YCSB makes an instance for each of its threads. They share one connection to each node.
 */
public final class YcsbBinding extends DB {
    private static final MethodDescriptor<byte[], byte[]> READ = method("Read");
    private static final MethodDescriptor<byte[], byte[]> UPDATE = method("Update");
    private static final MethodDescriptor<byte[], byte[]> DELETE = method("Delete");
    private static final int RAW_KEY = 2;
    private static final int DELETE_REQUEST_ID = 5;
    private static final int UPDATE_MAP = 9;
    private static final int UPDATE_REQUEST_ID = 11;
    private static final int MAP_FIELDS = 1;
    private static final int ENTRY_KEY = 1;
    private static final int ENTRY_VALUE = 2;
    private static final int CHANGE_LAST_WRITE = 7;
    private static final int RAW_VALUE = 2;
    private static final int RESPONSE_CONTENT = 2;
    private static final int CONTENT_LAST_WRITE = 7;
    private static final int CONTENT_MAP = 8;
    private static final long TIMEOUT_SECONDS = 10;

    private static final EventLoop LOOP = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("dotkv", true), EpollIoHandler.newFactory())
            .next();
    private static final Map<String, GrpcConnection> CONNECTIONS = new ConcurrentHashMap<>();

    private final DotKvMessages messages = new DotKvMessages();
    private List<GrpcConnection> nodes = List.of();

    public YcsbBinding() {}

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return GrpcConnection.method(MethodType.UNARY, DotKvMessages.REPLICATION + name);
    }

    @Override
    public void init() throws DBException {
        String endpoints = getProperties().getProperty("dotkv.endpoints", "");
        if (!endpoints.matches("[^,]+:\\d{1,5}(,[^,]+:\\d{1,5})*")) {
            throw new DBException("dotkv.endpoints must be host:port,..., but is '" + endpoints + "'");
        }
        nodes = Arrays.stream(endpoints.split(","))
                .map(endpoint -> CONNECTIONS.computeIfAbsent(endpoint, YcsbBinding::connect))
                .toList();
    }

    private static GrpcConnection connect(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        return new GrpcConnection(new InetSocketAddress(endpoint.substring(0, colon), port), LOOP);
    }

    @Override
    public Status read(String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
        return call(READ, key, request(table, key), response -> {
            ProtoReader map = response.enter(RESPONSE_CONTENT).enter(CONTENT_MAP);
            Status status = Status.NOT_FOUND;
            while (map.find(MAP_FIELDS)) {
                status = Status.OK;
                ProtoReader entry = map.message();
                entry.find(ENTRY_KEY);
                String name = new String(entry.bytes(), StandardCharsets.UTF_8);
                // The register has one field: its value as text or as bytes.
                ProtoReader register = entry.enter(ENTRY_VALUE).enter(CONTENT_LAST_WRITE);
                if ((fields == null || fields.contains(name)) && register.next()) {
                    result.put(name, new ByteArrayByteIterator(register.bytes()));
                }
            }
            return status;
        });
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        ProtoWriter map = new ProtoWriter();
        values.forEach((name, value) -> {
            ProtoWriter register = new ProtoWriter().bytes(RAW_VALUE, value.toArray());
            ProtoWriter entry = new ProtoWriter()
                    .bytes(ENTRY_KEY, name.getBytes(StandardCharsets.UTF_8))
                    .message(ENTRY_VALUE, new ProtoWriter().message(CHANGE_LAST_WRITE, register));
            map.message(MAP_FIELDS, entry);
        });
        ProtoWriter request = request(table, key).message(UPDATE_MAP, map);
        return call(UPDATE, key, request.bytes(UPDATE_REQUEST_ID, messages.requestId()), _ -> Status.OK);
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        return update(table, key, values);
    }

    @Override
    public Status delete(String table, String key) {
        return call(DELETE, key, request(table, key).bytes(DELETE_REQUEST_ID, messages.requestId()), _ -> Status.OK);
    }

    @Override
    public Status scan(
            String table,
            String firstKey,
            int count,
            @Nullable Set<String> fields,
            Vector<HashMap<String, ByteIterator>> result) {
        return Status.NOT_IMPLEMENTED;
    }

    private static ProtoWriter request(String table, String key) {
        return new ProtoWriter().bytes(RAW_KEY, (table + ":" + key).getBytes(StandardCharsets.UTF_8));
    }

    private Status call(
            MethodDescriptor<byte[], byte[]> method,
            String key,
            ProtoWriter request,
            Function<ProtoReader, Status> decode) {
        CompletableFuture<ProtoReader> answer = new CompletableFuture<>();
        nodes.get(Math.floorMod(key.hashCode(), nodes.size()))
                .call(
                        method,
                        request,
                        answer::complete,
                        reason -> answer.completeExceptionally(new IOException(reason)));
        try {
            return decode.apply(
                    answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join());
        } catch (CompletionException failed) {
            System.err.println(method.getBareMethodName() + " of " + key + ": " + failed.getCause());
            return Status.ERROR;
        }
    }
}
