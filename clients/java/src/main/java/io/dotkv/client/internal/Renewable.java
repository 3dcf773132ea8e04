package io.dotkv.client.internal;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * A credential that is made from files which somebody renews. Files that are missing or not valid, as in the middle of
 * a renewal, leave the former one in place. Any thread.
 */
public final class Renewable<T> {
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Renewal<T> renewal;
    private volatile T value;
    private volatile long readNanos = System.nanoTime();

    /** Reads the files again. */
    public interface Renewal<T> {
        T after(T former) throws IOException;
    }

    public Renewable(T first, Renewal<T> renewal) {
        this.value = first;
        this.renewal = renewal;
    }

    /** One that never changes. */
    public static <T> Renewable<T> fixed(T value) {
        return new Renewable<>(value, former -> former);
    }

    /** As of a moment ago, so that not every call reads files. */
    T recent() {
        return System.nanoTime() - readNanos < RECENT_NANOS ? value : newest();
    }

    /** As the files are now. */
    synchronized T newest() {
        readNanos = System.nanoTime();
        try {
            value = renewal.after(value);
        } catch (IOException halfRenewed) {
            // The node tells when the former one no longer serves.
        }
        return value;
    }
}
