package io.dotkv.bench;

import io.dotkv.client.data.Bytes;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.SplittableRandom;

/**
 * Creates the operations of a benchmark. Values are slices of random bytes, so that nothing on the way can compress
 * them; keys look like {@code bench:0000001234}. Not thread-safe.
 */
final class Operations {
    private static final int POOL_BYTES = 1 << 20;
    private static final String ZEROS = "bench:0000000000";

    private final BenchSettings settings;
    private final KeyChooser chooser;
    private final SplittableRandom random;
    private final byte[] pool;
    private final BitSet written;

    /** @param written takes the numbers of the keys of all puts */
    Operations(BenchSettings settings, long seed, BitSet written) {
        this.written = written;
        this.settings = settings;
        this.chooser = settings.spread().among(settings.keyCount());
        this.random = new SplittableRandom(seed);
        this.pool = new byte[POOL_BYTES + settings.valueBytes()];
        random.nextBytes(pool);
    }

    BenchOperation next() {
        int key = chooser.next(random);
        return random.nextInt(100) < settings.workload().readPercent()
                ? new BenchOperation(BenchOperation.Kind.GET, key(key), Bytes.EMPTY)
                : put(key);
    }

    /** A blind put of the key with this number. */
    BenchOperation put(int key) {
        written.set(key);
        ByteBuffer value = ByteBuffer.wrap(pool, random.nextInt(POOL_BYTES), settings.valueBytes());
        return new BenchOperation(BenchOperation.Kind.PUT, key(key), Bytes.copyOf(value));
    }

    /** A deletion of the key with this number. */
    BenchOperation delete(int key) {
        return new BenchOperation(BenchOperation.Kind.DELETE, key(key), Bytes.EMPTY);
    }

    private static String key(int number) {
        String digits = Integer.toString(number);
        return ZEROS.substring(0, ZEROS.length() - digits.length()) + digits;
    }
}
