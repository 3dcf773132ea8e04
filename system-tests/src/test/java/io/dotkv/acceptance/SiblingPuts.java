package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.GetResponse;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Clients read and replace a few keys. Every acknowledged put is there, or was replaced by one that saw it. */
final class SiblingPuts implements Workload {
    private static final int KEYS = 20;

    private final Faults faults;
    private final AtomicLong values = new AtomicLong();

    /** For the value of each attempted put, the values that its client had read. */
    private final Map<String, List<String>> seenBy = new ConcurrentHashMap<>();

    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

    SiblingPuts(Faults faults) {
        this.faults = faults;
    }

    @Override
    public BooleanSupplier client(int number, Random random) {
        return () -> {
            String key = "key-" + random.nextInt(KEYS);
            String value = key + "/" + values.incrementAndGet();
            RunningNode node = faults.anyNode(random);
            try {
                GetResponse read = Calls.get(node, key, Consistency.QUORUM);
                seenBy.put(value, Calls.values(read));
                Calls.put(node, key, value, read.getContext(), Consistency.QUORUM);
                return acknowledged.add(value);
            } catch (StatusRuntimeException failed) {
                return false;
            }
        };
    }

    @Override
    public void check() {
        Deque<String> open = new ArrayDeque<>();
        for (int number = 0; number < KEYS; number++) {
            String key = "key-" + number;
            open.addAll(Calls.answered(
                    "all replicas of " + key + " answer",
                    () -> Calls.values(Calls.get(faults.nodes().getFirst(), key, Consistency.ALL))));
        }
        Set<String> accounted = new HashSet<>();
        while (!open.isEmpty()) {
            String value = open.remove();
            if (accounted.add(value)) {
                open.addAll(seenBy.getOrDefault(value, List.of()));
            }
        }
        assertThat(acknowledged.stream().filter(value -> !accounted.contains(value)))
                .as("lost of %d acknowledged puts", acknowledged.size())
                .isEmpty();
        assertThat(accounted.stream().filter(value -> !seenBy.containsKey(value)))
                .as("values that nobody has put")
                .isEmpty();
    }
}
