package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.call;
import static io.dotkv.fuzz.FuzzSteps.checksummed;
import static io.dotkv.fuzz.FuzzSteps.kind;
import static io.dotkv.fuzz.FuzzSteps.method;
import static io.dotkv.fuzz.FuzzSteps.object;
import static io.dotkv.fuzz.FuzzSteps.rest;
import static io.dotkv.fuzz.FuzzSteps.same;

import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.input.TextInput;
import io.dotkv.cli.keys.BatchItem;
import io.dotkv.cli.option.InstantConverter;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.client.data.Content;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.transfer.DumpEntry;
import io.dotkv.transfer.Format;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** Targets for what users supply: tokens, files and arguments. */
final class ClientInputs {
    private static final TokenCodec TOKENS = new TokenCodec("0".repeat(32), Bytes.wrap(new byte[32]));
    private static final Method SIGN = method("replication.route.TokenCodec", "finish");
    private static final Method NEXT_LINE = method("transfer.Lines", "next");
    private static final Method LINE_BYTES = method("transfer.Lines$Line", "bytes");
    private static final Method CHANGES = method("transfer.ContentChanges", "of");
    private static final int MAX_LINES = 4;

    private ClientInputs() {}

    /** Tokens as they are, and with a valid signature so that their bodies are decoded. */
    static void token(byte[] input) throws Exception {
        int kind = kind(input) % 4;
        // The codecs take an empty text as no token.
        String text = "E" + new String(rest(input), StandardCharsets.UTF_8);
        if (kind(input) < 4) {
            ByteWriter writer = new ByteWriter(64);
            writer.writeByte(0x10 + kind);
            writer.writeLong(0);
            writer.writeRaw(rest(input));
            text = (String) call(SIGN, TOKENS, writer);
        }
        var _ = switch (kind) {
            case 1 -> TOKENS.context(new ContextToken(text), new PartitionId(0));
            case 2 -> TOKENS.page(new PageToken(text), Bytes.EMPTY, ScanRange.ALL);
            case 3 -> TOKENS.feed(text, 0);
            default -> ConvergenceGoal.decode(Bytes.wrap(checksummed(rest(input))));
        };
    }

    /** The input of dotkv load, from the detection of compression and format to the requests. */
    static void loadFile(byte[] input) throws Exception {
        try (BufferedInputStream in = TextInput.of(new ByteArrayInputStream(input))) {
            Format format = Format.of(Path.of("-"), in);
            Object lines = object("transfer.Lines", in, FuzzTarget.MAX_INPUT_BYTES / 2);
            for (int count = 0; count < MAX_LINES; count++) {
                Optional<?> line = (Optional<?>) call(NEXT_LINE, lines);
                if (line.isEmpty()) {
                    return;
                }
                DumpEntry entry = format.read((io.dotkv.client.data.Bytes) call(LINE_BYTES, line.get()));
                call(CHANGES, null, Content.empty(), entry.content());
                var written = format.write(entry);
                same(written, () -> format.write(format.read(written)));
            }
        }
    }

    static void argument(byte[] input) throws IOException {
        String text = new String(rest(input), StandardCharsets.UTF_8);
        var _ = switch (kind(input)) {
            case 0 -> new DurationConverter().convert(text);
            case 1 -> new InstantConverter().convert(text);
            case 2 -> new HostPortConverter().convert(text);
            default -> BatchItem.readPairs(Path.of("-"), new ByteArrayInputStream(rest(input)), new KeyForm(), _ -> {});
        };
    }
}
