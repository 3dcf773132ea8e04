package io.dotkv.transfer.aof;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.ValueSize;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Finds what the keys that a log changes hold at its end. If these keys outgrow the memory, one further walk divides
 * their steps among 32 temporary files, and each round replays one such <i>share</i>. A share that is still too large
 * is divided by the next bits of its keys' {@linkplain LogSurvey#groupOf groups}. Those last for seven divisions, so at
 * most 224 files are open. One thread.
 */
public final class LogReplay implements AutoCloseable {

    private static final int DIVISION_BITS = 5;
    private static final int SHARES = 1 << DIVISION_BITS;

    private final RedisFiles files;
    private final LogSurvey survey;
    private final long memoryBytes;
    private final Path temporaryFolder;
    private final Deque<Share> shares = new ArrayDeque<>();
    private final LoggedKeys keys = new LoggedKeys();
    private boolean hasBegun;

    /** @param usedBits how many low bits the groups of its keys have in common */
    private record Share(StepFile file, int usedBits) {}

    private interface StepSource {
        void walk(Consumer<ReplayStep> taker) throws IOException;
    }

    /** @param memoryBytes for the keys of a round. One key, or keys that commands combine, can take more */
    public LogReplay(RedisFiles files, LogSurvey survey, long memoryBytes, Path temporaryFolder) {
        this.files = files;
        this.survey = survey;
        this.memoryBytes = memoryBytes;
        this.temporaryFolder = temporaryFolder;
    }

    public boolean hasNext() {
        return hasBegun ? !shares.isEmpty() : survey.changesKeys();
    }

    /**
     * The keys of the next round, by their databases. There can be none. The next call takes their memory back.
     *
     * @param salvages whether damage only ends the files
     * @throws StepFileException if a temporary file fails
     */
    public SortedMap<Integer, Map<Bytes, LoggedKey>> next(boolean salvages) throws IOException {
        keys.databases().clear();
        if (hasBegun) {
            Share share = shares.pop();
            try (StepFile file = share.file) {
                replay(file::walk, share.usedBits);
            }
        } else {
            hasBegun = true;
            replay(taker -> walkFiles(taker, salvages), 0);
        }
        return keys.databases();
    }

    private void replay(StepSource source, int usedBits) throws IOException {
        try {
            source.walk(new ReplayRound(keys, survey, memoryBytes)::take);
        } catch (ReplayRound.OutgrownException _) {
            keys.databases().clear();
            divide(source, usedBits);
        }
    }

    private void divide(StepSource source, int usedBits) throws IOException {
        List<StepFile> parts = new ArrayList<>();
        while (parts.size() < SHARES) {
            parts.add(new StepFile(temporaryFolder));
            shares.push(new Share(parts.getLast(), usedBits + DIVISION_BITS));
        }
        source.walk(step -> {
            if (step instanceof LoggedCommand command && command.changesDatabases()) {
                parts.forEach(part -> part.add(step));
            } else {
                parts.get((survey.groupOf(keyOf(step)) >>> usedBits) & (SHARES - 1))
                        .add(step);
            }
        });
    }

    /** All keys of a command have the same group. */
    private static Bytes keyOf(ReplayStep step) {
        return switch (step) {
            case LoggedCommand command -> command.targets().getFirst();
            case ReplayStep.SnapshotKey key -> key.name();
            case ReplayStep.UnreadKey key -> key.name();
        };
    }

    private void walkFiles(Consumer<ReplayStep> taker, boolean salvages) throws IOException {
        try {
            var _ = files.walk((item, file) -> passKey(item, file, taker), command -> passCommand(command, taker));
        } catch (BadFileException damage) {
            if (!salvages) {
                throw damage;
            }
        }
    }

    private void passKey(RdbItem item, RdbFile file, Consumer<ReplayStep> taker) throws IOException {
        if (item instanceof RdbItem.ForeignKey(int database, Bytes name, String type) && survey.changes(name)) {
            taker.accept(new ReplayStep.UnreadKey(database, name, "DotKV has no type " + type));
        } else if (item instanceof RdbItem.RdbKey key && survey.changes(key.name())) {
            taker.accept(read(key, file));
        }
    }

    private static ReplayStep read(RdbItem.RdbKey key, RdbFile file) throws IOException {
        List<Element> elements = new ArrayList<>();
        ValueSize size = file.readValue(ThreadLocalRandom.current().nextLong(), elements::add);
        return size.isWhole()
                ? new ReplayStep.SnapshotKey(key.database(), key.name(), key.kind(), key.expiresMillis(), elements)
                : new ReplayStep.UnreadKey(
                        key.database(),
                        key.name(),
                        "a part has " + size.largestBytes() + " bytes, more than a replay of the log takes");
    }

    private static void passCommand(LoggedCommand logged, Consumer<ReplayStep> taker) {
        try {
            for (LoggedCommand command : logged.split()) {
                if (command.changesDatabases() || !command.targets().isEmpty()) {
                    taker.accept(command);
                }
            }
        } catch (CommandException _) {
            // The command is malformed, which the survey has told.
        }
    }

    /** Frees the keys, and removes the temporary files. */
    @Override
    public void close() {
        keys.databases().clear();
        shares.forEach(share -> share.file.close());
        shares.clear();
    }
}
