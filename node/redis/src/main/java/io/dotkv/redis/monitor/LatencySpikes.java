package io.dotkv.redis.monitor;

import java.util.ArrayDeque;
import java.util.List;

/** The latest seconds in which a command has reached a threshold, each with its longest time. Any thread. */
public final class LatencySpikes {

    private static final int MAX_SPIKES = 160;

    private final ArrayDeque<Spike> spikes = new ArrayDeque<>();
    private volatile long thresholdMillis;
    private long worstMillis;

    /** @param second since 1970 */
    public record Spike(long second, long millis) {}

    public boolean isSpike(long millis) {
        long threshold = thresholdMillis;
        return threshold > 0 && millis >= threshold;
    }

    public synchronized void add(long second, long millis) {
        boolean isSame = !spikes.isEmpty() && spikes.getLast().second == second;
        spikes.add(new Spike(second, isSame ? Math.max(millis, spikes.removeLast().millis) : millis));
        if (spikes.size() > MAX_SPIKES) {
            spikes.removeFirst();
        }
        worstMillis = Math.max(worstMillis, millis);
    }

    /** The oldest comes first. */
    public synchronized List<Spike> history() {
        return List.copyOf(spikes);
    }

    /** Since the last reset. */
    public synchronized long worstMillis() {
        return worstMillis;
    }

    /** Returns whether there were any. */
    public synchronized boolean reset() {
        boolean hadAny = !spikes.isEmpty();
        spikes.clear();
        worstMillis = 0;
        return hadAny;
    }

    /** 0 if nothing is noted. */
    public long thresholdMillis() {
        return thresholdMillis;
    }

    public void setThresholdMillis(long millis) {
        thresholdMillis = millis;
    }
}
