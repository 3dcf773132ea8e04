package io.dotkv.simulation.workload;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that increment one strict key in bursts, each time with a new id, so that its receipts move to pages. They
 * repeat some ids seconds later. Every id must get one number of its own. They take part in a quarter of the runs.
 */
public final class BurstClients implements CheckedClients {
    private static final Key ROW = KeySpace.KEYS.row(Bytes.utf8("hot"));
    private static final Transaction ADD =
            Transaction.of(new Transaction.Increment(Bytes.EMPTY, 1, 0, Long.MAX_VALUE, 0));
    private static final int BURST = 100;
    private static final long KEEP_MILLIS = 10_000;
    private static final int RETRY_MILLIS = 7_000;
    private static final long CALL_NANOS = 2_500 * ClientPorts.MILLI;

    private final ClientPorts ports;
    private final BiMap<Long, Long> numbers = HashBiMap.create();
    private long ids;
    private boolean isOver;

    public BurstClients(ClientPorts ports) {
        this.ports = ports;
    }

    @Override
    public void begin() {
        if (ports.random().nextInt(4) == 0) {
            burst();
        }
    }

    @Override
    public void end() {
        isOver = true;
    }

    private void burst() {
        if (isOver) {
            return;
        }
        for (int count = 0; count < BURST; count++) {
            long id = ++ids;
            ports.within(100, () -> send(id));
            if (count % 5 == 0) {
                ports.within(RETRY_MILLIS, () -> send(id));
            }
        }
        ports.within(5_000, this::burst);
    }

    private void send(long id) {
        if (isOver) {
            return;
        }
        ports.<Result<Chosen>>callByPipeline(
                "increment " + id,
                CALL_NANOS,
                (node, deadlineNanos) -> node.replication()
                        .strict()
                        .write(ROW, ADD, new TransactionId(id, 0, 0, KEEP_MILLIS), deadlineNanos),
                answer -> {
                    if (answer.orElse(null) instanceof Result.Done<Chosen>(Chosen chosen)) {
                        answered(id, chosen.receipt().orElseThrow().numbers().getFirst());
                    }
                });
    }

    private void answered(long id, long number) {
        if (numbers.getOrDefault(id, number) != number || numbers.inverse().getOrDefault(number, id) != id) {
            ports.violated(
                    "RetriesCountOnce",
                    "An increment of a strict key is applied once, however often its id is sent.",
                    "id " + id + " got " + number + "; before, the id got " + numbers.get(id)
                            + " and the number went to id "
                            + numbers.inverse().get(number));
        } else {
            numbers.put(id, number);
        }
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return CompletableFuture.completedFuture(true);
    }
}
