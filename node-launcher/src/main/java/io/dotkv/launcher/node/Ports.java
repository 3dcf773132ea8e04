package io.dotkv.launcher.node;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.net.HostPort;
import io.dotkv.redis.port.LoopScheduler;
import io.dotkv.security.NodeSecurity;
import io.dotkv.server.EventLoops;
import io.dotkv.server.PeerChannels;
import io.dotkv.server.WireCompression;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports that all layers of a process share: time, randomness, the timer thread, and the connections to other
 * processes.
 */
final class Ports implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Ports.class);

    private final Clock clock = new SystemClock();
    private final SecureRandom secure = new SecureRandom();
    private final RandomSource random = new SeededRandom(secure.nextLong());
    private final ThreadScheduler scheduler = newScheduler("dotkv-scheduler");
    private final ThreadScheduler watches = newScheduler("dotkv-watches");
    private final ThreadScheduler links = newScheduler("dotkv-links");
    private final ExecutorService planner = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("dotkv-planner").factory());
    private final EventLoops loops;
    private final NodeSecurity security;
    private final PeerChannels channels;

    Ports(int eventLoops, WireCompression compression, NodeSecurity security, UnaryOperator<HostPort> route) {
        this.security = security;
        loops = new EventLoops(eventLoops);
        channels = new PeerChannels(loops, compression, security, route);
    }

    private static ThreadScheduler newScheduler(String name) {
        return new ThreadScheduler(name, (_, failure) -> LOG.error("unexpected error in a task of {}", name, failure));
    }

    Clock clock() {
        return clock;
    }

    ThreadScheduler scheduler() {
        return scheduler;
    }

    /** Where watches run, apart from the detection of failures. */
    ThreadScheduler watches() {
        return watches;
    }

    /** Where the messages for other regions are compressed. Its thread starts with the first of them. */
    ThreadScheduler links() {
        return links;
    }

    /** Randomness of its own for one component. */
    synchronized RandomSource random() {
        return random.fork();
    }

    byte[] secureBytes(int count) {
        byte[] bytes = new byte[count];
        secure.nextBytes(bytes);
        return bytes;
    }

    /** Where layouts are computed. */
    Executor planner() {
        return planner;
    }

    NodeSecurity security() {
        return security;
    }

    EventLoops loops() {
        return loops;
    }

    PeerChannels channels() {
        return channels;
    }

    ExchangePorts exchange(Executor sender) {
        return new ExchangePorts(clock, scheduler, random(), sender);
    }

    /** For a stream that has come in: its answers are sent by the loop of its connection. */
    ExchangePorts exchangeHere() {
        return exchange(loops.currentOr(loops::one));
    }

    /** The event loop of the calling thread, or for other threads any. */
    Scheduler loopHere() {
        return new LoopScheduler(loops.currentOrAny());
    }

    /** Names the present boot of the machine, where the system tells. */
    static String machineBoot() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        } catch (IOException e) {
            LOG.debug("this system does not name its boots", e);
            return "unknown";
        }
    }

    @Override
    public void close() {
        channels.close();
        scheduler.close();
        watches.close();
        links.close();
        planner.shutdownNow();
        loops.close();
        security.close();
    }
}
