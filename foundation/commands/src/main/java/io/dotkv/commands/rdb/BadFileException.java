package io.dotkv.commands.rdb;

import java.io.IOException;

/**
 * A file of Redis is cut, damaged, or of a kind that DotKV cannot read. The message continues a sentence that begins
 * with its name.
 */
public final class BadFileException extends IOException {

    public BadFileException(String why) {
        super(why);
    }
}
