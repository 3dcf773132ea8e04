package io.dotkv.cli.strict;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.locks.LockHolder;
import io.dotkv.client.locks.LockListener;
import java.util.List;
import java.util.stream.Collectors;

/** Tells the person how the wait for a lock goes. */
record LockNotices(Console console) implements LockListener {
    @Override
    public void waiting(List<LockHolder> holders) {
        console.say(heldBy(holders) + "; waiting.");
    }

    @Override
    public void unavailable(DotKvException failure) {
        console.say(failure.getMessage() + " Still waiting for the lock.");
    }

    @Override
    public void gaveUp(List<LockHolder> holders) {
        console.say(heldBy(holders) + "; the command was not run.");
    }

    static String heldBy(List<LockHolder> holders) {
        if (holders.isEmpty()) {
            return "others wait for the lock";
        }
        return holders.stream()
                .map(holder -> holder.value().isEmpty() ? "lease " + holder.lease() : DisplayText.line(holder.value()))
                .collect(Collectors.joining(" and ", "the lock is held by ", ""));
    }
}
