package io.dotkv.storage.api.engine;

import io.dotkv.kernel.PartitionId;
import java.nio.ByteBuffer;

/**
 * What an engine knows of the keys of a storage, so that it can copy damaged data partition by partition, and leave out
 * as a whole those that it cannot read. A key begins with two bytes of partition and one of its kind.
 */
public class RebuildKeys {
    /** How many parts keep {@linkplain #recordOfEngine records}. */
    public static final int ENGINE_PARTS = 2;

    /**
     * The first so many kinds of the storage as a whole have records that shards write with nearly each batch. Each
     * shard uses its own {@linkplain #kindOfShard kind}, so that an engine can let the shards write side by side.
     */
    public static final int SHARD_KINDS = 8;

    protected static final int HEADER = 3;
    protected static final byte ROW = 1;
    protected static final byte CATCHING_UP = 6;
    private static final byte REPLICA = 7;
    private static final byte FIRST_OF_STORAGE = (byte) 0xf0;

    private final short partition;

    public RebuildKeys(PartitionId partition) {
        this.partition = (short) partition.number();
    }

    /** Where the partition begins. */
    public byte[] start() {
        return place((byte) 0, 0).array();
    }
    /** Behind everything of the partition. What belongs to the storage as a whole follows the last one. */
    public byte[] end() {
        return place(FIRST_OF_STORAGE, 0).array();
    }
    /** The id of the replica; absent when the storage has none of this partition. */
    public byte[] replica() {
        return place(REPLICA, 0).array();
    }
    /** The mark of a replica that does not vote. */
    public byte[] catchingUp() {
        return place(CATCHING_UP, 0).array();
    }
    /** Where that begins which belongs to the storage as a whole: behind the last partition that there can be. */
    public static byte[] startOfStorage() {
        return new byte[] {(byte) 0xff, (byte) 0xff, FIRST_OF_STORAGE};
    }
    /** Where the id of the storage is. */
    public static byte[] recordOfStorage() {
        return new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff};
    }
    /**
     * Where a part of an engine keeps a record of its own in the engine behind it. Parts are numbered from 1, from the
     * front, so that each can add its records at the end of a sorted batch. A storage neither writes nor sees them.
     * The records of a part are numbered from 0, without gaps. When one is unreadable, a rebuild drops all of that
     * part, and the id of the storage: the part may have held acknowledged writes.
     */
    public static byte[] recordOfEngine(int part, int number) {
        return new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) part, (byte) number};
    }
    /** Behind everything. */
    public static byte[] endOfStorage() {
        return new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff};
    }
    /** The value under {@link #catchingUp} that makes a partition begin as a new replica without a vote. */
    public static byte[] leftOut() {
        return new byte[] {1};
    }

    /** The value under {@link #catchingUp} of a replica whose journal was damaged or missing. */
    public static byte[] lostJournal() {
        return new byte[] {3};
    }

    /** The value under {@link #catchingUp} of a replica that synced its writes, and whose machine has lost power. */
    public static byte[] lostPower() {
        return new byte[] {4};
    }

    /**
     * Partition and kind of a key as one number. A short key is filled with zeros: a greater key has no smaller one.
     */
    public static int prefixOf(byte[] key) {
        return prefixOf(key, 0, key.length);
    }

    /** The same for a key within an array. */
    public static int prefixOf(byte[] bytes, int offset, int length) {
        int prefix = 0;
        for (int index = 0; index < HEADER; index++) {
            prefix = prefix << Byte.SIZE | (index < length ? bytes[offset + index] & 0xff : 0);
        }
        return prefix;
    }

    /** Whether keys with this {@linkplain #prefixOf prefix} belong to a partition, or to the storage as a whole. */
    public static boolean isOfPartition(int prefix) {
        return prefix < (0xffff00 | Byte.toUnsignedInt(FIRST_OF_STORAGE));
    }

    public static int kindOfShard(int shard) {
        return Byte.toUnsignedInt(FIRST_OF_STORAGE) + shard % SHARD_KINDS;
    }

    /** The first shard whose own kind has this prefix; -1 for any other prefix. */
    public static int shardOf(int prefix) {
        int shard = prefix - (0xffff00 | kindOfShard(0));
        return shard >= 0 && shard < SHARD_KINDS ? shard : -1;
    }

    /** Whether a key is that of a row. */
    public static boolean isOfRow(byte[] key) {
        return key.length >= HEADER && key[HEADER - 1] == ROW;
    }

    /** Whether a key is that of a {@link #replica}. */
    public static boolean isOfReplica(byte[] key) {
        return key.length == HEADER && key[HEADER - 1] == REPLICA;
    }

    /** The same as {@link #place(byte, int)} followed by some bytes, without a buffer. */
    protected final byte[] place(byte kind, byte[] rest) {
        byte[] place = new byte[HEADER + rest.length];
        place[0] = (byte) (partition >> Byte.SIZE);
        place[1] = (byte) partition;
        place[2] = kind;
        System.arraycopy(rest, 0, place, HEADER, rest.length);
        return place;
    }

    protected final ByteBuffer place(byte kind, int more) {
        return ByteBuffer.allocate(HEADER + more).putShort(partition).put(kind);
    }
}
