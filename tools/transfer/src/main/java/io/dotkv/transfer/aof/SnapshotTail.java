package io.dotkv.transfer.aof;

import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.commands.rdb.RdbFile;
import java.nio.charset.StandardCharsets;

/** What follows the checksum in a snapshot that no server has written as a part of an append-only file. */
enum SnapshotTail {
    /** Nothing, or the 40 digits that end a transfer to a replica, which {@code redis-cli --rdb -} passes on. */
    NONE,
    /** The snapshot was renamed to an append-only file, and a server has continued it. */
    COMMANDS,
    /** Bytes that a server ignores when it loads the snapshot, such as the padding of a block. */
    OTHER;

    /**
     * @param head the first bytes, more than 40 + {@link RdbFile#HEADER_BYTES} if there are so many
     * @throws BadFileException if files were joined, since the keys of all but the first would be lost
     */
    static SnapshotTail of(byte[] head, long offset) throws BadFileException {
        String rest = new String(head, StandardCharsets.ISO_8859_1)
                .replaceFirst("^\\p{XDigit}{40}", "")
                .stripLeading();
        if (RdbFile.begins(rest.getBytes(StandardCharsets.ISO_8859_1))) {
            throw new BadFileException("has a second snapshot after byte " + offset + ". Import each by itself");
        }
        return rest.isEmpty() && head.length < RedisFiles.HEAD_BYTES
                ? NONE
                : rest.startsWith("*") || rest.startsWith("#") ? COMMANDS : OTHER;
    }
}
