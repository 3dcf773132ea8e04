package io.dotkv.transfer.aof;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.util.IntSummaryStatistics;

/** Runs steps on keys in memory, and watches their size. One thread. */
final class ReplayRound {

    /** More than a word of a command can add to the memory, beside its bytes. */
    private static final int WORD_OVERHEAD_BYTES = 300;

    private final LoggedKeys keys;
    private final LogSurvey survey;
    private final long memoryBytes;
    private long estimatedBytes;
    private long allowedBytes;

    /** The keys need too much memory, and can be replayed apart. */
    static final class OutgrownException extends RuntimeException {}

    ReplayRound(LoggedKeys keys, LogSurvey survey, long memoryBytes) {
        this.keys = keys;
        this.survey = survey;
        this.memoryBytes = memoryBytes;
        this.allowedBytes = memoryBytes;
    }

    /** @throws OutgrownException which ends the round */
    void take(ReplayStep step) {
        switch (step) {
            case LoggedCommand command -> run(command);
            case ReplayStep.SnapshotKey stored -> put(stored.database(), stored.name(), load(stored));
            case ReplayStep.UnreadKey(int database, Bytes name, String why) -> {
                LoggedKey key = new LoggedKey();
                key.lose(why);
                put(database, name, key);
            }
        }
    }

    private static LoggedKey load(ReplayStep.SnapshotKey stored) {
        LoggedKey key = new LoggedKey();
        try {
            key.fill(stored.kind(), stored.elements(), stored.expiresMillis());
        } catch (CommandException tooLarge) {
            key.lose(String.valueOf(tooLarge.getMessage()));
        }
        return key;
    }

    private void put(int database, Bytes name, LoggedKey key) {
        keys.in(database).put(name, key);
        grow(key.sizeBytes() + name.length());
    }

    private void run(LoggedCommand command) {
        try {
            keys.run(command);
            grow(addedBy(command));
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
        if (estimatedBytes > memoryBytes / 4 * 3 && isDivisible()) {
            throw new OutgrownException();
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
    private boolean isDivisible() {
        IntSummaryStatistics groups = keys.databases().values().stream()
                .flatMap(database -> database.keySet().stream())
                .mapToInt(survey::groupOf)
                .summaryStatistics();
        return groups.getMin() < groups.getMax();
    }
}
