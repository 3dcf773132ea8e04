package io.dotkv.cli.feed;

import io.dotkv.cli.format.Console;
import io.dotkv.cli.format.DisplayText;
import io.dotkv.cli.format.ExitCode;
import io.dotkv.client.CallFailed;
import io.dotkv.client.Client;
import io.dotkv.client.Endpoint;
import io.dotkv.client.RetryDecision;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToIntFunction;

/** Follows a watch through all endpoints in turn. After a break it continues with the last token. */
final class ResumingWatch {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Console console;
    private final Client client;
    private final WatchRequest.Builder request;
    private final Duration timeout;
    private boolean hasBegun;
    private boolean isBroken;
    private boolean isOver;
    private boolean isDegraded;
    private long wholeNanos;
    private long takenNanos;
    private long stalledNanos;
    private boolean hasToldStall;
    private int exitCode = ExitCode.OK;

    /** @param timeout for how long it waits for stalled partitions before it says so */
    ResumingWatch(Console console, Client client, WatchRequest.Builder request, Duration timeout) {
        this.console = console;
        this.client = client;
        this.request = request;
        this.timeout = timeout;
    }

    /**
     * Runs until the watch has caught up or is stalled, if the request says so, or is refused. Returns the exit code.
     *
     * @param taker ends the watch with an exit code other than 0
     */
    int run(ToIntFunction<WatchResponse> taker) throws CallFailed {
        List<Endpoint> endpoints = client.endpoints();
        for (int turn = 0; !isOver; turn++) {
            try {
                wholeNanos = System.nanoTime();
                takenNanos = wholeNanos;
                client.followAt(
                        endpoints.get(turn % endpoints.size()),
                        FeedServiceGrpc.getWatchMethod(),
                        request.build(),
                        response -> {
                            long waitedNanos = System.nanoTime() - takenNanos;
                            exitCode = taker.applyAsInt(response);
                            takenNanos = System.nanoTime();
                            noteStall(response, waitedNanos);
                            return wantsMore(response);
                        });
            } catch (CallFailed failure) {
                boolean isFinal = failure.verdict() == RetryDecision.REFUSED
                        && !(hasBegun && failure.reason().equals("NO_CLUSTER"));
                if (isFinal || (!hasBegun && turn + 1 >= endpoints.size())) {
                    throw failure;
                } else if (hasBegun && !isBroken) {
                    console.say("the watch at " + failure.endpoint() + " has ended; it continues when a node answers.");
                }
                isBroken = true;
                LockSupport.parkNanos(hasBegun ? PAUSE_NANOS : 0);
            }
        }
        return exitCode;
    }

    private void noteStall(WatchResponse response, long waitedNanos) {
        int stalled = response.getPartitionsStalled();
        stalledNanos = stalled == 0 ? 0 : stalledNanos + waitedNanos;
        hasToldStall &= stalled > 0;
        if (stalledNanos < timeout.toNanos() || exitCode != ExitCode.OK) {
            return;
        }
        String why = "events of " + DisplayText.count(stalled, "partition", "partitions")
                + " wait for earlier writes that the replica lacks. They follow when the node of those writes "
                + "returns or is removed.";
        if (!request.getUntilCaughtUp() && !hasToldStall) {
            console.say(why);
            hasToldStall = true;
        } else if (request.getUntilCaughtUp() && !response.getCaughtUp() && response.getPartitionsBehind() == stalled) {
            console.say("the watch has not caught up: " + why);
            exitCode = ExitCode.UNAVAILABLE;
        }
    }

    private boolean wantsMore(WatchResponse response) {
        // A member gets no token until it has joined its group.
        hasBegun |= !request.hasGroup() || !response.getToken().isEmpty();
        isBroken = false;
        if (!response.getToken().isEmpty() && !request.hasGroup()) {
            request.setToken(response.getToken());
        }
        if (response.getPartitionsUnavailable() > 0 && !isDegraded) {
            console.say(DisplayText.count(response.getPartitionsUnavailable(), "partition", "partitions")
                    + " cannot be followed at present; changes can be delayed.");
        } else if (response.getPartitionsUnavailable() == 0 && isDegraded) {
            console.say("all partitions are followed again.");
        }
        isDegraded = response.getPartitionsUnavailable() > 0;
        wholeNanos = isDegraded ? wholeNanos : System.nanoTime();
        isOver = exitCode != ExitCode.OK || (request.getUntilCaughtUp() && response.getCaughtUp());
        // The node may be the one that is cut off.
        return !isOver && (client.endpoints().size() == 1 || System.nanoTime() - wholeNanos < PATIENCE_NANOS);
    }
}
