package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.same;

import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbFileWriter;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.RdbVersion;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.aof.LogReplay;
import io.dotkv.transfer.aof.LogSurvey;
import io.dotkv.transfer.aof.RedisFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The target for RDB files and append-only files, with the replay of their commands. */
final class RedisFileInputs {

    /** A few bytes of these commands rightly make a string of many megabytes. */
    private static final Pattern WRITES_FAR = Pattern.compile("(?i)setrange|setbit|bitfield");

    private RedisFileInputs() {}

    static void decode(byte[] input) throws IOException {
        try (RedisFiles files = new RedisFiles(_ -> {})) {
            files.copy("input", new ByteArrayInputStream(input));
            LogSurvey survey = new LogSurvey(input.length);
            var _ = files.walk(RedisFileInputs::writeAgain, survey);
            if (!WRITES_FAR
                    .matcher(new String(input, StandardCharsets.ISO_8859_1))
                    .find()) {
                try (LogReplay replay =
                        new LogReplay(files, survey, 16 << 10, Path.of(System.getProperty("java.io.tmpdir")))) {
                    while (replay.hasNext()) {
                        var _ = replay.next(false);
                    }
                }
            }
        }
    }

    /** A value that was read can be written, and read again. */
    private static void writeAgain(RdbItem item, RdbFile file) throws IOException {
        List<Element> elements = new ArrayList<>();
        if (item instanceof RdbItem.RdbKey key
                && file.readValue(1, elements::add).isWhole()
                && key.kind() != Kind.STREAM
                && !elements.isEmpty()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            RdbFileWriter writer = new RdbFileWriter(RdbVersion.VALKEY_9, piece -> bytes.writeBytes(piece.array()));
            var _ = writer.key(key, elements);
            writer.finish();
            same(elements, () -> firstValueIn(bytes.toByteArray()));
        }
    }

    private static List<Element> firstValueIn(byte[] bytes) throws IOException {
        RdbFile file = RdbFile.open(new ByteArrayInputStream(bytes));
        List<Element> elements = new ArrayList<>();
        var _ = file.next();
        var _ = file.readValue(1, elements::add);
        return elements;
    }
}
