package io.dotkv.cli.option;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.data.Bytes;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The key of a command: text, or bytes written as hexadecimal or base64. */
public final class KeyArgument {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text unless --raw-key is given.")
    private String key = "";

    @Mixin
    private KeyForm writing = new KeyForm();

    public Bytes bytes() {
        return writing.bytes(key);
    }

    /** The key as it was written, shown on one line. */
    @Override
    public String toString() {
        return DisplayText.line(key);
    }
}
