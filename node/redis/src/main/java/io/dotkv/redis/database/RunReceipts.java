package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** The {@linkplain HostedCall forwarded programs} whose replies come from one {@link LatchedRun}. Any thread. */
final class RunReceipts {

    private final List<HostedCall> calls = new ArrayList<>(0);

    synchronized void join(Requester client) {
        HostedCall call = client.hostedCall();
        if (call != null && call.beginRun()) {
            calls.add(call);
        }
    }

    synchronized void replied(Requester client, Reply reply, long bytes) {
        HostedCall call = client.hostedCall();
        if (call != null && calls.contains(call)) {
            call.replied(reply, bytes);
        }
    }

    /** The receipts for the commit at the end of the run. A run that can have several parts has none. */
    synchronized List<ProgramTicket.Answered> of(StagedWrites staged, AgreedSettings agreed) {
        if (calls.isEmpty() || !staged.isAtomic()) {
            return List.of();
        }
        SortedMap<PartitionId, DotSet> writes = ClientWrites.eventsOf(staged, agreed.regionalPartitioning());
        return calls.stream()
                .map(call -> call.receipt(writes))
                .filter(Objects::nonNull)
                .toList();
    }

    synchronized void giveBack() {
        calls.forEach(HostedCall::giveBack);
    }

    synchronized void end() {
        calls.forEach(HostedCall::endRun);
    }
}
