package io.dotkv.cli.feed;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ResumingWatch;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import java.time.Duration;
import java.util.function.ToIntFunction;

/** Runs a watch, and tells the person when it breaks, stalls or lacks partitions. One thread. */
final class WatchNotices implements ResumingWatch.Listener {
    private final Console console;
    private final WatchRequest request;
    private final Duration timeout;
    private final ToIntFunction<WatchResponse> taker;
    private boolean isDegraded;
    private long stalledNanos;
    private boolean hasToldStall;
    private int exitCode = ExitCode.OK;

    /**
     * @param timeout for how long it waits for stalled partitions before it says so
     * @param taker ends the watch with an exit code other than 0
     */
    WatchNotices(Console console, WatchRequest request, Duration timeout, ToIntFunction<WatchResponse> taker) {
        this.console = console;
        this.request = request;
        this.timeout = timeout;
        this.taker = taker;
    }

    /** Runs until the watch has caught up or is stalled, if the request says so, or is refused; the exit code. */
    int run(Client client) throws CallFailed {
        new ResumingWatch(client, request, this).run();
        return exitCode;
    }

    @Override
    public boolean take(WatchResponse response, Duration waited) {
        exitCode = taker.applyAsInt(response);
        noteStall(response, waited.toNanos());
        noteUnavailable(response);
        return exitCode == ExitCode.OK;
    }

    @Override
    public void broken(CallFailed failure) {
        console.say("the watch at " + failure.endpoint() + " has ended; it continues when a node answers.");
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

    private void noteUnavailable(WatchResponse response) {
        if (response.getPartitionsUnavailable() > 0 && !isDegraded) {
            console.say(DisplayText.count(response.getPartitionsUnavailable(), "partition", "partitions")
                    + " cannot be followed at present; changes can be delayed.");
        } else if (response.getPartitionsUnavailable() == 0 && isDegraded) {
            console.say("all partitions are followed again.");
        }
        isDegraded = response.getPartitionsUnavailable() > 0;
    }
}
