package io.dotkv.commands;

import java.util.HexFormat;

/** 128 random bits that name a command. Its retries have the same. */
public record CommandId(long high, long low) {

    /** The id of the command that comes so many later. */
    public CommandId plus(int count) {
        return count == 0 ? this : new CommandId(high, low + count);
    }

    /** As a request id. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
