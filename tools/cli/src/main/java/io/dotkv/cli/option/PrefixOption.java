package io.dotkv.cli.option;

import com.google.protobuf.ByteString;
import picocli.CommandLine.Option;

/** The option for a key prefix. */
public final class PrefixOption {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    private String prefix = "";

    public String text() {
        return prefix;
    }

    public ByteString bytes() {
        return ByteString.copyFromUtf8(prefix);
    }
}
