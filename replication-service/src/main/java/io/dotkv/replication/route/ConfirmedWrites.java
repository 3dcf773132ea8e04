package io.dotkv.replication.route;

import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells a home which of its writes have reached a majority. One call to another process is under way at a time, and the
 * next one carries all that has gathered meanwhile. A lost call is not repeated, because a reply that waits for such a
 * write asks the other replicas. Any thread.
 */
final class ConfirmedWrites {
    private static final long MAX_GATHERED_BYTES = 1 << 20;
    private static final long WRITE_BYTES = 32;

    private final Storage home;
    private List<KeyDot> gathered = new ArrayList<>();
    private long gatheredBytes;
    private long placement;
    private long deadlineNanos;
    private boolean isSending;

    ConfirmedWrites(Storage home) {
        this.home = home;
    }

    void tell(HomeCall.Confirmed call) {
        if (home.isInProcess()) {
            var _ = home.call(call);
            return;
        }
        synchronized (this) {
            if (gatheredBytes < MAX_GATHERED_BYTES) {
                gathered.addAll(call.writes());
                call.writes()
                        .forEach(write -> gatheredBytes +=
                                WRITE_BYTES + write.key().bytes().length());
            }
            placement = call.placement();
            deadlineNanos = call.deadlineNanos();
            if (isSending) {
                return;
            }
            isSending = true;
        }
        sendGathered();
    }

    private void sendGathered() {
        HomeCall.Confirmed call;
        synchronized (this) {
            isSending = !gathered.isEmpty();
            if (!isSending) {
                return;
            }
            call = new HomeCall.Confirmed(placement, gathered, false, deadlineNanos);
            gathered = new ArrayList<>();
            gatheredBytes = 0;
        }
        ReplicaClient.onEnd(home.call(call), _ -> sendGathered());
    }
}
