package io.dotkv.client.admin.backup;

import java.io.IOException;

/** A backup is missing or damaged, or cannot be made in this place. The message is a sentence for the operator. */
public final class BackupException extends IOException {
    public BackupException(String sentence) {
        super(sentence);
    }
}
