package io.dotkv.launcher.cli.feed;

import io.dotkv.launcher.cli.format.Console;
import io.dotkv.launcher.cli.format.DisplayText;
import io.dotkv.launcher.client.CallFailed;
import io.dotkv.launcher.client.Client;
import io.dotkv.launcher.client.Endpoint;
import io.dotkv.launcher.client.RetryDecision;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Follows a watch through all endpoints in turn. After a break it continues with the last token. */
final class ResumingWatch {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Console console;
    private final Client client;
    private final WatchRequest.Builder request;
    private boolean hasBegun;
    private boolean isBroken;
    private boolean isOver;
    private boolean isDegraded;
    private long wholeNanos;

    ResumingWatch(Console console, Client client, WatchRequest.Builder request) {
        this.console = console;
        this.client = client;
        this.request = request;
    }

    /** Runs until the watch has caught up, if the request says so, or is refused. */
    void run(Consumer<WatchResponse> taker) throws CallFailed {
        List<Endpoint> endpoints = client.endpoints();
        for (int turn = 0; !isOver; turn++) {
            try {
                wholeNanos = System.nanoTime();
                client.followAt(
                        endpoints.get(turn % endpoints.size()),
                        FeedServiceGrpc.getWatchMethod(),
                        request.build(),
                        response -> {
                            taker.accept(response);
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
    }

    private boolean wantsMore(WatchResponse response) {
        hasBegun = true;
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
        isOver = request.getUntilCaughtUp() && response.getCaughtUp();
        // The node may be the one that is cut off.
        return !isOver && (client.endpoints().size() == 1 || System.nanoTime() - wholeNanos < PATIENCE_NANOS);
    }
}
