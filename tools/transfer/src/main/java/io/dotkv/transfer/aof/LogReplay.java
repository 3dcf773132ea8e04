package io.dotkv.transfer.aof;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.ValueSize;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds what the keys that a log changes hold at its end. Each round walks the files, and keeps one share of these keys
 * in memory. When they outgrow it, the round leaves half of its share to a later one. One thread.
 */
public final class LogReplay {

    /** More than a word of a command can add to the memory, beside its bytes. */
    private static final int WORD_OVERHEAD_BYTES = 300;

    private final RedisFiles files;
    private final LogSurvey survey;
    private final long memoryBytes;
    private final Deque<Share> shares = new ArrayDeque<>();
    private Share share = new Share(0, 0);
    private LoggedKeys keys = new LoggedKeys();
    private long estimatedBytes;
    private long allowedBytes;

    /** The keys whose {@linkplain LogSurvey#groupOf group} has these bits under a mask. */
    private record Share(int mask, int bits) {
        boolean has(int group) {
            return (group & mask) == bits;
        }
    }

    /** @param memoryBytes for the keys of a round. One key, or keys that commands combine, can take more */
    public LogReplay(RedisFiles files, LogSurvey survey, long memoryBytes) {
        this.files = files;
        this.survey = survey;
        this.memoryBytes = memoryBytes;
        if (survey.changesKeys()) {
            shares.add(share);
        }
    }

    public boolean hasNext() {
        return !shares.isEmpty();
    }

    /**
     * The keys of the next round, by their databases. The next call takes their memory back.
     *
     * @param salvages whether damage only ends the files
     */
    public SortedMap<Integer, Map<Bytes, LoggedKey>> next(boolean salvages) throws IOException {
        keys.databases().clear();
        keys = new LoggedKeys();
        share = shares.pop();
        estimatedBytes = 0;
        allowedBytes = memoryBytes;
        try {
            var _ = files.walk(this::take, this::take);
        } catch (BadFileException damage) {
            if (!salvages) {
                throw damage;
            }
        }
        return keys.databases();
    }

    private boolean isWanted(Bytes name) {
        return share.has(survey.groupOf(name));
    }

    private void take(RdbItem item, RdbFile file) throws IOException {
        if (item instanceof RdbItem.ForeignKey(int database, Bytes name, String type)
                && survey.changes(name)
                && isWanted(name)) {
            LoggedKey key = new LoggedKey();
            key.lose("DotKV has no type " + type);
            keys.in(database).put(name, key);
        } else if (item instanceof RdbItem.RdbKey stored && survey.changes(stored.name()) && isWanted(stored.name())) {
            LoggedKey key = load(stored, file);
            keys.in(stored.database()).put(stored.name(), key);
            grow(key.sizeBytes() + stored.name().length());
        }
    }

    private static LoggedKey load(RdbItem.RdbKey stored, RdbFile file) throws IOException {
        List<Element> elements = new ArrayList<>();
        ValueSize size = file.readValue(ThreadLocalRandom.current().nextLong(), elements::add);
        LoggedKey key = new LoggedKey();
        try {
            CommandException.unless(
                    size.isWhole(),
                    "a part has " + size.largestBytes() + " bytes, more than a replay of the log takes");
            key.fill(stored.kind(), elements, stored.expiresMillis());
        } catch (CommandException tooLarge) {
            key.lose(String.valueOf(tooLarge.getMessage()));
        }
        return key;
    }

    private void take(LoggedCommand logged) {
        try {
            for (LoggedCommand command : logged.split()) {
                List<Bytes> targets = command.targets();
                if (targets.isEmpty() || isWanted(targets.getFirst())) {
                    keys.run(command);
                    grow(addedBy(command));
                }
            }
        } catch (CommandException _) {
            // The command is malformed, which the survey has told.
        }
    }

    /** An estimate. The words of a command do not tell how much it stores of other keys, or how far it writes. */
    private long addedBy(LoggedCommand command) {
        long bytes = 0;
        for (Bytes word : command.words()) {
            bytes += WORD_OVERHEAD_BYTES + word.length();
        }
        if (!command.sources().isEmpty() || command.name().startsWith("restore")) {
            for (Bytes name : command.targets()) {
                LoggedKey stored = keys.in(command.database()).get(name);
                bytes += stored == null ? 0 : stored.sizeBytes();
            }
        }
        return bytes;
    }

    /** The estimate only grows, so the keys are measured before they are divided. */
    private void grow(long bytes) {
        estimatedBytes += bytes;
        if (estimatedBytes <= allowedBytes) {
            return;
        }
        estimatedBytes = measure();
        while (estimatedBytes > memoryBytes / 4 * 3 && halve()) {
            estimatedBytes = measure();
        }
        allowedBytes = Math.max(memoryBytes, estimatedBytes + estimatedBytes / 4);
    }

    private long measure() {
        return keys.databases().values().stream()
                .flatMap(database -> database.entrySet().stream())
                .mapToLong(key -> key.getKey().length() + key.getValue().sizeBytes())
                .sum();
    }

    /** False if all keys in memory must stay together. */
    private boolean halve() {
        IntSummaryStatistics groups = keys.databases().values().stream()
                .flatMap(database -> database.keySet().stream())
                .mapToInt(survey::groupOf)
                .summaryStatistics();
        if (groups.getMin() >= groups.getMax()) {
            return false;
        }
        int bit = share.mask + 1;
        shares.push(new Share(share.mask | bit, share.bits | bit));
        share = new Share(share.mask | bit, share.bits);
        keys.databases().values().forEach(database -> database.keySet().removeIf(name -> !isWanted(name)));
        return true;
    }
}
