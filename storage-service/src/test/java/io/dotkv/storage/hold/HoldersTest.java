package io.dotkv.storage.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each cell of the table in the Javadoc of {@link Holders}, and each of its notes. */
class HoldersTest {
    private static final Key KEY = Key.of("k");
    private static final long OWN = 1;
    private static final long OTHER = 2;
    private static final Command RANGE = Command.of(Verbs.named("lrange"), KEY, Argument.of(0), Argument.of(-1));
    private static final Command TRIM = Command.of(Verbs.named("ltrim"), KEY, Argument.of(0), Argument.of(0));
    private static final Command PUSH = Command.of(Verbs.named("rpush"), KEY, Bytes.utf8("a"));

    private @Nullable Writer writer;
    private long undone;
    private final Holds holds = new Holds(_ -> writer != null && writer.isUndecided);
    private final Holders holders = new Holders(new Holders.Programs() {
        @Override
        public Holders.@Nullable Program writerOf(Key row) {
            return row.equals(KEY) ? writer : null;
        }

        @Override
        public long undone() {
            return undone;
        }
    });

    private record Writer(long holder, boolean isUndecided, boolean isShown) implements Holders.Program {
        @Override
        public boolean isOpenFor(long other) {
            return isUndecided && holder == other;
        }

        @Override
        public void await(Runnable task) {}
    }

    private void hold(String column) {
        switch (column) {
            case "latch" -> {
                holds.latches().take(KEY, OTHER, 0);
                holds.latches().used(KEY);
            }
            case "undecided" -> writer = new Writer(OTHER, true, true);
            case "unreplicated" -> writer = new Writer(OTHER, false, true);
            case "partly applied" -> holders.awaitBatches(_ -> _ -> {});
            default -> {}
        }
    }

    private boolean goes(String access) {
        return switch (access) {
            case "reading command" -> goes(RANGE, 0, false);
            case "writing command" -> goes(TRIM, 0, false);
            case "undoable write" -> goes(PUSH, OWN, true);
            case "rewrite by a sweep" -> Holders.mayRewrite(holds, KEY);
            case "expiry" -> Holders.mayExpire(holds, KEY);
            default -> holders.blocker(holds, KEY, Holders.Access.valueOf(access)) == null;
        };
    }

    private boolean goes(Command command, long holder, boolean isUndoable) {
        return holders.enter(holds, command, holder, isUndoable, 0) == null;
    }

    /** The cells are read from the source, so the table cannot differ from the code. */
    static Stream<Arguments> cells() throws IOException {
        List<String> table = Files.readAllLines(Path.of("src/main/java/io/dotkv/storage/hold/Holders.java")).stream()
                .map(line -> line.replaceFirst("^ \\*", "").strip())
                .dropWhile(line -> !line.equals("<pre>"))
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .toList();
        String[] columns = table.getFirst().split(" {2,}", -1);
        List<String[]> rows =
                table.stream().skip(1).map(line -> line.split(" {2,}", -1)).toList();
        assertThat(rows)
                .extracting(row -> row[0])
                .containsAll(Stream.of(Holders.Access.values()).map(Enum::name).toList());
        return rows.stream()
                .flatMap(row -> IntStream.rangeClosed(0, columns.length)
                        .mapToObj(at -> at == columns.length
                                ? Arguments.of(row[0], "nothing", true)
                                : Arguments.of(row[0], columns[at], row[at + 1].equals("goes"))));
    }

    @ParameterizedTest(name = "{0} meets {1}")
    @MethodSource("cells")
    void anAccessGoesOnOrWaitsAsTheTableSays(String access, String holder, boolean goes) {
        hold(holder);

        assertThat(goes(access)).isEqualTo(goes);
    }

    @Test
    void aProgramPassesItsOwnLatchAndItsOwnOpenWrites() {
        hold("latch");
        hold("undecided");

        assertThat(goes(RANGE, OTHER, false)).isTrue();
        assertThat(goes(PUSH, OTHER, true)).isTrue();
        assertThat(goes(PUSH, OTHER, false))
                .as("a write that an undo would miss")
                .isFalse();
    }

    @Test
    void aFarDeltaPassesALatchWhoseHolderHasRunNoCommandOnTheKey() {
        holds.latches().take(KEY, OTHER, 0);

        assertThat(goes("FAR_DELTA")).isTrue();
    }

    @Test
    void anExportPassesAProgramOfWhichTheEngineHasNothing() {
        writer = new Writer(OTHER, true, false);

        assertThat(goes("EXPORT")).isTrue();
    }

    @Test
    void aFarDeltaIsWokenBeforeTheCommandsThatHaveWaitedLonger() {
        List<String> woken = new ArrayList<>();
        hold("latch");
        Objects.requireNonNull(holders.enter(holds, RANGE, 0, false, 0)).await(() -> woken.add("command"));
        Objects.requireNonNull(holders.blocker(holds, KEY, Holders.Access.FAR_DELTA))
                .await(() -> woken.add("delta"));

        holds.latches().release(KEY, OTHER);

        assertThat(woken).containsExactly("delta", "command");
    }

    @Test
    void theVersionTellsAReaderOfAHolderThatHasComeAndGone() {
        Set<Long> versions = new TreeSet<>();
        versions.add(holders.version(holds, Holders.Access.QUICK_READ));
        for (Runnable holder : List.<Runnable>of(() -> hold("latch"), () -> undone++)) {
            holder.run();
            holds.latches().endAll();
            versions.add(holders.version(holds, Holders.Access.QUICK_READ));
        }

        assertThat(versions).hasSize(3);
        assertThat(holders.version(holds, Holders.Access.EXPORT)).isEqualTo(undone);
    }
}
