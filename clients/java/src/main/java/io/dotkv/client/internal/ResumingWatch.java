package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Follows a watch through all endpoints in turn. After a break it continues with the last token. One thread. */
public final class ResumingWatch {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Client client;
    private final WatchRequest.Builder request;
    private final Listener listener;
    private final Attempts attempts;
    private boolean hasBegun;
    private boolean isFollowing;
    private boolean isOver;
    private long wholeNanos;
    private long takenNanos;

    /** Takes what a watch delivers, on the thread that runs it. */
    public interface Listener {
        /**
         * Returns whether the watch goes on.
         *
         * @param waited for how long the stream was silent before
         */
        boolean take(WatchResponse response, Duration waited);

        /** The watch has broken, and continues when a node answers. Told once for each break. */
        void broken(CallFailed failure);
    }

    public ResumingWatch(Client client, WatchRequest request, Listener listener) {
        this.client = client;
        this.request = request.toBuilder();
        this.listener = listener;
        this.attempts = client.attempts(RetryPolicy.WATCH_START, Attempts.FOR_EVER);
    }

    /** Runs until the listener has enough, the watch has caught up if the request says so, or it is refused. */
    public void run() throws CallFailed {
        while (!attempts.run((endpoint, _) -> follow(endpoint), this::retrying)) {
            attempts.passTurn();
        }
    }

    /** Whether the watch is over. */
    private boolean follow(Endpoint endpoint) throws CallFailed {
        wholeNanos = System.nanoTime();
        takenNanos = wholeNanos;
        client.followAt(endpoint, FeedServiceGrpc.getWatchMethod(), request.build(), this::wantsMore);
        return isOver;
    }

    private void retrying(CallFailed failure) {
        if (isFollowing) {
            listener.broken(failure);
        }
        isFollowing = false;
    }

    private boolean wantsMore(WatchResponse response) {
        isOver = !listener.take(response, Duration.ofNanos(System.nanoTime() - takenNanos))
                || (request.getUntilCaughtUp() && response.getCaughtUp());
        takenNanos = System.nanoTime();
        // A member gets no token until it has joined its group.
        hasBegun |= !request.hasGroup() || !response.getToken().isEmpty();
        isFollowing = hasBegun;
        if (hasBegun) {
            attempts.continueAs(RetryPolicy.WATCH);
        }
        if (!response.getToken().isEmpty() && !request.hasGroup()) {
            request.setToken(response.getToken());
        }
        wholeNanos = response.getPartitionsUnavailable() > 0 ? wholeNanos : takenNanos;
        // The node may be the one that is cut off.
        return !isOver && (client.endpoints().size() == 1 || takenNanos - wholeNanos < PATIENCE_NANOS);
    }
}
