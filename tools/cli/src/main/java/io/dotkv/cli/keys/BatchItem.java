package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.base.Splitter;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.cli.input.TsvWarnings;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.client.data.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * One key of a command. All input is read and checked before anything is sent.
 *
 * @param value empty unless the command is a put
 */
public record BatchItem(Bytes key, Bytes value) {
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final int MAX_LINES = 500_000;

    public static List<BatchItem> ofKeys(List<String> keys, KeyForm form) {
        return keys.stream()
                .map(key -> new BatchItem(form.bytes(key), Bytes.EMPTY))
                .toList();
    }

    /** From arguments in which keys and values alternate. */
    public static List<BatchItem> ofPairs(List<String> words, KeyForm form) {
        refuse(words.size() % 2 != 0, "the last KEY has no VALUE; quote a value that contains spaces");
        List<BatchItem> items = new ArrayList<>();
        for (int index = 0; index < words.size(); index += 2) {
            String value = words.get(index + 1);
            refuse(value.equals("-"), "only the value of a single key can be read from standard input");
            items.add(new BatchItem(form.bytes(words.get(index)), Bytes.of(value)));
        }
        return items;
    }

    /** From a file with one key on each line; {@code -} is standard input. */
    public static List<BatchItem> readKeys(Path file, InputStream in, KeyForm form, Consumer<String> warn)
            throws IOException {
        TsvWarnings warnings = new TsvWarnings(warn);
        return read(file, in, false, (number, line) -> {
            warnings.lookAtKey(number, Bytes.of(line));
            return new BatchItem(form.bytes(line), Bytes.EMPTY);
        });
    }

    /** From a file with a key, a tab and a value on each line; {@code -} is standard input. */
    public static List<BatchItem> readPairs(Path file, InputStream in, KeyForm form, Consumer<String> warn)
            throws IOException {
        TsvWarnings warnings = new TsvWarnings(warn);
        return read(file, in, true, (number, line) -> {
            int tab = line.indexOf('\t');
            refuse(tab < 0, "there is no tab between key and value");
            String key = line.substring(0, tab);
            Bytes value = Bytes.of(line.substring(tab + 1));
            warnings.look(number, Bytes.of(key), value);
            return new BatchItem(form.bytes(key), value);
        });
    }

    private static List<BatchItem> read(
            Path file, InputStream in, boolean hasValues, BiFunction<Integer, String, BatchItem> parse)
            throws IOException {
        byte[] bytes = bytes(file, in);
        refuse(bytes.length > MAX_FILE_BYTES, "the input has more than 16 MiB; split it, or use dotkv load");
        String text = Bytes.copyOf(bytes)
                .text()
                .orElseThrow(() -> new UsageException("the input is not UTF-8; use --raw-key for binary keys"));
        List<BatchItem> items = new ArrayList<>();
        int number = 0;
        for (String line : Splitter.onPattern("\r?\n").split(text)) {
            number++;
            if (line.isEmpty() || (hasValues && TextInput.isEmptyLine(Bytes.of(line)))) {
                continue;
            }
            refuse(number > MAX_LINES, "the input has more than " + MAX_LINES + " lines; split it, or use dotkv load");
            try {
                items.add(parse.apply(number, line));
            } catch (UsageException wrong) {
                throw new UsageException("line " + number + ": " + wrong.getMessage());
            }
        }
        return items;
    }

    private static byte[] bytes(Path file, InputStream in) throws IOException {
        if (file.toString().equals("-")) {
            return text(in);
        }
        FileErrors.reading(file).ifPresent(why -> refuse(true, why));
        try (InputStream content = Files.newInputStream(file)) {
            return text(content);
        }
    }

    private static byte[] text(InputStream raw) throws IOException {
        try {
            return TextInput.of(raw).readNBytes(MAX_FILE_BYTES + 1);
        } catch (BadLine foreign) {
            throw new UsageException(foreign.why());
        }
    }
}
