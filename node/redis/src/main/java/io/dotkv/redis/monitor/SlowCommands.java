package io.dotkv.redis.monitor;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.session.CommandSpec;
import java.util.ArrayDeque;
import java.util.List;

/** The newest commands of a node that have taken long, for {@code SLOWLOG}. Any thread. */
public final class SlowCommands {

    /** An entry takes at most 8 KiB. */
    public static final int MAX_ENTRIES = 1_024;

    private static final ShownWords SHOWN = new ShownWords(32, 128);

    private final ArrayDeque<Reply> entries = new ArrayDeque<>();
    private volatile long thresholdMicros = 10_000;
    private long maxEntries = 128;
    private long nextId;

    public boolean isSlow(long micros) {
        long threshold = thresholdMicros;
        return threshold >= 0 && micros >= threshold;
    }

    /** The words of a request as an entry shows them. */
    public static List<Bytes> wordsOf(CommandSpec command, Request request) {
        return SHOWN.of(command, request);
    }

    /** On an overloaded node every command is slow, so little is done under the lock. */
    public void add(ClientConnection client, List<Bytes> shownWords, long micros) {
        Reply time = Reply.of(client.session().databases().clock().wallMillis() / 1_000);
        Reply words = Reply.array(shownWords.stream().map(Reply::of).toList());
        Reply peer = Reply.text(client.login().peer());
        Reply name = Reply.text(client.profile().name());
        synchronized (this) {
            entries.addFirst(Reply.array(List.of(Reply.of(nextId++), time, Reply.of(micros), words, peer, name)));
            trim();
        }
    }

    private void trim() {
        while (entries.size() > maxEntries) {
            entries.removeLast();
        }
    }

    /** The newest comes first. */
    public synchronized List<Reply> newest(long count) {
        return entries.stream().limit(count).toList();
    }

    public synchronized int size() {
        return entries.size();
    }

    public synchronized void reset() {
        entries.clear();
    }

    /** Negative if nothing is logged. */
    public long thresholdMicros() {
        return thresholdMicros;
    }

    public void setThresholdMicros(long micros) {
        thresholdMicros = micros;
    }

    public synchronized long maxEntries() {
        return maxEntries;
    }

    public synchronized void setMaxEntries(long count) {
        maxEntries = count;
        trim();
    }
}
