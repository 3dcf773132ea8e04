package io.dotkv.cli.option;

import picocli.CommandLine.Option;

/** The option for a key prefix. */
public final class PrefixOption {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys with this prefix.")
    private String prefix = "";

    public String text() {
        return prefix;
    }
}
