package io.dotkv.peers;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Runs the load on each line of its input, and prints a line of JSON for it. One process serves a whole run, so that
 * its code is compiled once. Connections stay open between loads.
 */
public final class Generator {
    private final Map<String, List<Target>> open = new HashMap<>();
    private final EventLoop loop;

    private Generator(EventLoop loop) {
        this.loop = loop;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        Generator generator = new Generator(group.next());
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(generator.run(Load.parse(line)));
            }
        } finally {
            group.shutdownGracefully();
        }
    }

    private String run(Load load) throws InterruptedException {
        String name = load.protocol() + load.ports();
        List<Target> nodes = open.computeIfAbsent(name, _ -> new ArrayList<>());
        boolean isClean = false;
        try {
            while (nodes.size() < load.ports().size()) {
                nodes.add(connect(load.protocol(), load.ports().get(nodes.size()), nodes.isEmpty()));
            }
            LoadRun run = new LoadRun(load, nodes, loop);
            String result = run.run();
            isClean = run.wasClean();
            return result;
        } catch (ExecutionException | TimeoutException notConnected) {
            return "{\"refused\":" + LoadRun.quote(notConnected.toString()) + "}";
        } finally {
            if (!isClean) {
                open.remove(name).forEach(Target::close);
            }
        }
    }

    private Target connect(String protocol, int port, boolean isFirst)
            throws InterruptedException, ExecutionException, TimeoutException {
        return switch (protocol) {
            case "pipeline" -> new DotKvPipeline(new GrpcConnection(port, loop), false);
            case "strict-pipeline" -> new DotKvPipeline(new GrpcConnection(port, loop), true);
            case "unary" -> new DotKvCalls(new GrpcConnection(port, loop), false);
            case "strict-unary" -> new DotKvCalls(new GrpcConnection(port, loop), true);
            case "etcd" -> new EtcdCalls(new GrpcConnection(port, loop));
            case "cql" -> new CqlConnection(port, loop, isFirst);
            case "resp" -> new RespConnection(port, loop);
            default -> throw new IllegalArgumentException("unknown protocol " + protocol);
        };
    }
}
