package io.dotkv.cli.feed;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.feeds.ChangeBatch;
import io.dotkv.client.feeds.Watch;
import io.dotkv.client.feeds.WatchLag;
import io.dotkv.client.feeds.WatchOptions;
import java.time.Duration;
import java.util.function.ToIntFunction;

/** Runs a watch, and tells the person when it breaks, stalls or lacks partitions. One thread. */
final class WatchNotices {
    private final Console console;
    private final boolean isOnce;
    private final Duration timeout;
    private WatchLag lag = new WatchLag(0, 0, 0, Duration.ZERO);

    /**
     * @param isOnce whether the watch ends when it has caught up, or is stalled
     * @param timeout for how long it waits for stalled partitions before it says so
     */
    WatchNotices(Console console, boolean isOnce, Duration timeout) {
        this.console = console;
        this.isOnce = isOnce;
        this.timeout = timeout;
    }

    /**
     * Returns the exit code.
     *
     * @param taker ends the watch with an exit code other than 0
     */
    int run(DotKv db, WatchOptions changes, ToIntFunction<ChangeBatch<Bytes, Bytes>> taker) {
        WatchOptions options = (isOnce ? changes.untilCaughtUp() : changes).onBreak(this::broken);
        try (Watch<Bytes, Bytes> watch =
                db.feeds(Codec.binary(), Codec.binary()).watch(options)) {
            for (var batch = watch.next(); batch.isPresent(); batch = watch.next()) {
                int exitCode = taker.applyAsInt(batch.get());
                if (exitCode != ExitCode.OK) {
                    return exitCode;
                }
                note(batch.get().lag());
            }
            return ExitCode.OK;
        } catch (NotAppliedException failure) {
            if (!failure.reason().equals("STALLED")) {
                throw failure;
            }
            console.say("the watch has not caught up: " + stall());
            return ExitCode.UNAVAILABLE;
        }
    }

    private void broken(DotKvException failure) {
        console.say(
                "the watch at " + failure.endpoint().orElseThrow() + " has ended; it continues when a node answers.");
    }

    private void note(WatchLag now) {
        WatchLag before = lag;
        lag = now;
        if (!isOnce && isStalled(now) && !isStalled(before)) {
            console.say(stall());
        }
        if (now.unavailable() > 0 && before.unavailable() == 0) {
            console.say(DisplayText.count(now.unavailable(), "partition", "partitions")
                    + " cannot be followed at present; changes can be delayed.");
        } else if (now.unavailable() == 0 && before.unavailable() > 0) {
            console.say("all partitions are followed again.");
        }
    }

    private boolean isStalled(WatchLag at) {
        return at.stalledFor().compareTo(timeout) >= 0;
    }

    private String stall() {
        return "events of " + DisplayText.count(lag.stalled(), "partition", "partitions")
                + " wait for earlier writes that the replica lacks. They follow when the node of those writes "
                + "returns or is removed.";
    }
}
