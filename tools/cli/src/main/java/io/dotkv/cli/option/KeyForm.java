package io.dotkv.cli.option;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.Key;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the form of a key: text, hexadecimal or base64. */
public final class KeyForm {
    /** How the bytes of a key are written. */
    enum Writing {
        HEX,
        /** Base64, with or without padding, of either alphabet. */
        BASE64;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--raw-key",
            paramLabel = "WRITING",
            description = "KEY is binary, encoded as: ${COMPLETION-CANDIDATES}.")
    private @Nullable Writing rawKey;

    public boolean isGiven() {
        return rawKey != null;
    }

    /** The bytes of a key that is written so. */
    public Bytes bytes(String key) {
        Bytes bytes = decoded(key);
        refuse(
                bytes.isEmpty() || bytes.size() > Key.MAX_BYTES,
                "KEY has " + bytes.size() + " bytes; a key has 1 to " + Key.MAX_BYTES);
        return bytes;
    }

    private Bytes decoded(String key) {
        try {
            return switch (rawKey) {
                case null -> Bytes.of(key);
                case HEX -> Bytes.copyOf(HexFormat.of().parseHex(key));
                case BASE64 ->
                    Bytes.copyOf(
                            Base64.getDecoder().decode(key.replace('-', '+').replace('_', '/')));
            };
        } catch (IllegalArgumentException malformed) {
            throw new UsageException(
                    "KEY \"" + DisplayText.line(key) + "\" is not " + rawKey + ": " + malformed.getMessage());
        }
    }
}
