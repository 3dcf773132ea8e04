package io.dotkv.redis.shard;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.redis.Request;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The commands that have taken effect at the shard port of another node. A client in cluster mode sends a change of
 * functions to each primary, but the cluster has only one copy of them. So each node takes one repeat as a success. Any
 * thread.
 */
final class ExpectedRepeats {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MOST = 2_048;

    private final Clock clock;
    private final LinkedHashMap<Bytes, Long> heardNanos = new LinkedHashMap<>();

    ExpectedRepeats(Clock clock) {
        this.clock = clock;
    }

    static Bytes digestOf(Request request) {
        Hasher hasher = Hashing.sha256().newHasher();
        request.words().forEach(word -> hasher.putInt(word.length()).putBytes(word.array()));
        return Bytes.wrap(hasher.hash().asBytes());
    }

    synchronized void expect(Bytes digest) {
        heardNanos.putLast(digest, clock.monotonicNanos());
        if (heardNanos.size() > MOST) {
            heardNanos.pollFirstEntry();
        }
    }

    /** Whether the command was expected. It is not expected again. */
    synchronized boolean take(Bytes digest) {
        Long sinceNanos = heardNanos.remove(digest);
        return sinceNanos != null && clock.monotonicNanos() - sinceNanos < KEPT_NANOS;
    }
}
