package io.dotkv.storage.grpc.exchange;

import io.dotkv.storage.grpc.codec.TimeLimits;
import java.time.Duration;

/** The limits and timeouts of the data path between two processes. */
public record ExchangeSettings(InFlight inFlight, Batches batches, Reconnection reconnection, Timeouts timeouts) {
    private static final int FRAME_BYTES = 16;
    private static final ExchangeSettings DEFAULTS = new ExchangeSettings(
            new InFlight(4096, 32L << 20),
            new Batches(256, 256 << 10, 64 << 20, 256 << 10),
            new Reconnection(Duration.ofMillis(50), Duration.ofMillis(100), Duration.ofSeconds(10)),
            new Timeouts(
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(60),
                    Duration.ofMillis(100),
                    Duration.ofMillis(50)));

    /** They suit values of a few kilobytes on a fast network. */
    public static ExchangeSettings defaults() {
        return DEFAULTS;
    }

    /**
     * What may wait on one stream.
     *
     * @param calls calls waiting for an answer, at each end; more are refused as overloaded. Costs memory for as many
     *     requests. Default 4,096
     * @param bytes bytes of requests that wait to be sent at the client, and at the server of requests in work and
     *     answers that wait to be sent. A request or answer that is larger is let through when no other waits. Default
     *     32 MiB
     */
    public record InFlight(int calls, long bytes) {
        public InFlight {
            requirePositive(Math.min(calls, bytes));
        }

        public InFlight withBytes(long other) {
            return new InFlight(calls, other);
        }
    }

    /**
     * How calls and answers share messages.
     *
     * @param calls calls or answers in one message at most. Default 256
     * @param bytes bytes of a message at most, unless one call alone has more. Default 256 KiB
     * @param maxMessageBytes bytes of one call or answer at most; larger ones are refused, since a message that the
     *     other side does not take ends the stream for all. At least the largest row that there may be, and no more
     *     than the largest message that the channel and the server of the other side take in. Default 64 MiB
     * @param sendAheadBytes bytes handed to the transport before it has sent them. More keeps the socket busy through a
     *     pause of the sender, and delays what is urgent. Default 256 KiB
     */
    public record Batches(int calls, int bytes, int maxMessageBytes, int sendAheadBytes) {
        public Batches {
            requirePositive(Math.min(Math.min(calls, bytes), Math.min(maxMessageBytes - FRAME_BYTES, sendAheadBytes)));
        }

        /** What a call or an answer may have, so that a message of it alone is small enough. */
        int maxItemBytes() {
            return maxMessageBytes - FRAME_BYTES;
        }
    }

    /**
     * How a broken stream is opened again.
     *
     * @param firstPause the first pause; doubles up to the longest. Default 50 ms
     * @param longestPause the longest such pause: a peer that is back is noticed within it. Default 100 ms
     * @param handshake how long a stream may take at most to be answered before it is given up and opened again; the
     *     first tries get less. Default 10 s
     */
    public record Reconnection(Duration firstPause, Duration longestPause, Duration handshake) {
        public Reconnection {
            requirePositive(firstPause, longestPause, handshake);
        }
    }

    /**
     * How long what may take.
     *
     * @param call a unary call that names no deadline, and a read, mutation or apply that comes without one. Default 10
     *     s
     * @param longestCall the longest time a server grants to a call. Default 60 s
     * @param idle how long a pull may wait for the next message, or for the other side to take one. Default 60 s
     * @param grace how long after its deadline a call waits for an answer that may be on its way. Default 100 ms
     * @param sweepEvery how often calls are looked through for those whose time is over, while any wait.
     *     Default 50 ms
     */
    public record Timeouts(Duration call, Duration longestCall, Duration idle, Duration grace, Duration sweepEvery) {
        public Timeouts {
            requirePositive(call, longestCall, idle, grace, sweepEvery);
        }

        public TimeLimits limits() {
            return new TimeLimits(call.toNanos(), longestCall.toNanos());
        }
    }

    /** The same with other room for what waits. */
    public ExchangeSettings with(InFlight other) {
        return new ExchangeSettings(other, batches, reconnection, timeouts);
    }

    private static void requirePositive(long least) {
        if (least < 1) {
            throw new IllegalArgumentException("the limits of the data path are 1 or more, not " + least);
        }
    }

    private static void requirePositive(Duration... times) {
        for (Duration time : times) {
            requirePositive(time.toNanos());
        }
    }
}
