package io.dotkv.kernel.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/**
 * Ports of loopback that no other test gets, also not while their node is down. Each Java that runs tests has a block
 * of ports, and listens on the first to keep others out. The blocks are below the ports that the system gives to
 * clients.
 */
public final class Ports {
    private static final int BLOCK = 400;
    private static final ServerSocket CLAIM = claim();

    private static int used;

    private Ports() {}

    private static ServerSocket claim() {
        for (int first = 22_000; first < 32_000; first += BLOCK) {
            try {
                return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (IOException taken) {
                // The next block, then.
            }
        }
        throw new IllegalStateException("no block of ports is free");
    }

    /** The first of so many free ports in a row. */
    public static synchronized int free(int count) {
        for (int tries = 0; tries < BLOCK; tries++) {
            used = used + count < BLOCK ? used + count : count;
            int first = CLAIM.getLocalPort() + used - count + 1;
            if (IntStream.range(first, first + count).allMatch(Ports::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("all ports after " + CLAIM.getLocalPort() + " are taken");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
