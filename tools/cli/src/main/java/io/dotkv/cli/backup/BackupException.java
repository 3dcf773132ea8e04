package io.dotkv.cli.backup;

import java.io.IOException;

/** A backup is missing or damaged, or cannot be made in this place. The message is a sentence for the operator. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    public BackupException(String sentence) {
        super(sentence);
    }
}
