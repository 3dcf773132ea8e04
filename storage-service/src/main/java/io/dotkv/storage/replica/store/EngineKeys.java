package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.replica.retry.WriteRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The engine keys of a partition. Each has two bytes of partition, one byte of kind, and then the fields that the table
 * lists for the kind. A partition has one prefix, so that it can be walked, sent and dropped as a whole. All kinds
 * share one key space, so that one batch changes row, log and clock together.
 *
 * <pre>
 * 1  key                    row, as {@link io.dotkv.kernel.encoding.Encoding} says
 * 2  node, boot, counter    {@link LogRecord} of an event. A byte 1 behind the counter says that it has a write id,
 *                           and a byte 2 that it has a write id and a description of the attempt, see AttemptFacts
 * 3                         clock as it was last stored. The log records of kind 2 have the later events
 * 4                         the part of the clock that has left the log
 * 5  key                    present if the row has a residual context
 * 6                         present if the replica may lack acknowledged writes
 * 7                         id of the replica
 * 8  node                   the replica's promise to accept no further events of the node's earlier boots, whose
 *                           actors are being retired
 * 9                         number of the present generation, and the ages of the generations. A generation is a
 *                           period whose write ids are stored and deleted together
 * 10 generation, write id   events of a write, as {@link WriteRecord} says
 * 11 generation, write id   key of a write that has events of several attempts
 * 12                        events whose write ids the replica still has to get from its peers
 * 13                        version of the layout under which the replica was made, and the newest that it knows
 * 14                        how far a full answer to a pull was applied
 * 15 time, key              entry of the expiry index: the cleanup of expired leaves looks at this row at this time
 * 16                        unused
 * 17 key of a control row   header of the index of a large collection, with its size
 * 18 the same key, order    digest (hash of the name) of the element with this sort key, in a sorted set, list or
 *                           stream. Of a hash, only the fields that expire have an entry, sorted by their expiry
 * 19 the same key, digest   present for each element that has an element row and is not deleted, but only once its
 *                           collection has had a clear mark. A walk over these entries skips the rows of deleted
 *                           elements. Only sets, hashes and sorted sets have such entries
 * 20 the same key, tag, ... index of the consumer groups of a stream. The tag is one byte. It says which fields follow
 *                           and what is stored. A group or consumer is given by its digest. A pending entry is a stream
 *                           entry that was delivered to a consumer and is not yet acknowledged. See GroupRecords
 *    tag 1                        number of groups
 *    tag 2, group                 number of consumers of the group
 *    tag 3, group                 number of pending entries of the group
 *    tag 4, group, consumer       number of pending entries of the consumer, and the consumer's name
 *    tag 5, group, consumer, id   digest of the element that records the pending entry with this stream id
 * 21 key                    a row as it was before an atomic program that may still be undone, see RollbackLog
 * 22 program, segment       the same for all rows of one segment of a large program
 * 240 to 247, 250 (partition 65,535)  batches of commands and terms, see HeldBatches
 * 251 (partition 65,535)    the writes of a segment of a large program, see SegmentStore
 * 252 (partition 65,535)    under a reusable number, the writes of a committed program that no second replica is
 *                           known to have, so that they can be sent again
 * 253 (partition 65,535)    the identity of a storage whose engine is in memory
 * 254 (partition 65,535)    under a node and an id, a hint: a write that is kept for a replica on that node
 * 255 (partition 65,535)    id of the storage
 * </pre>
 */
public final class EngineKeys extends RebuildKeys {

    private static final byte LOG = 2;
    private static final byte CLOCK = 3;
    private static final byte PRUNED = 4;
    private static final byte RESIDUAL = 5;
    private static final byte RETIRED = 8;
    private static final byte GENERATION = 9;
    private static final byte WRITE = 10;
    private static final byte DUPLICATE = 11;
    private static final byte UNNAMED = 12;
    private static final byte PLACEMENT = 13;
    private static final byte RESUME = 14;
    private static final byte DUE = 15;
    // A folder of an earlier release can have a small record of kind 16, which nothing reads.
    private static final byte ELEMENT_INDEX = 17;
    private static final byte ELEMENT_ORDER = 18;
    private static final byte ELEMENT_DIGESTS = 19;
    private static final byte STREAM_GROUPS = 20;
    private static final byte UNDO = 21;
    private static final byte UNDO_SEGMENT = 22;
    private static final int LOG_BYTES = HEADER + 16;

    public EngineKeys(PartitionId partition) {
        super(partition);
    }

    public byte[] row(Key key) {
        return row(key.bytes());
    }

    /** The engine key of a row, or the start of the rows whose keys have this prefix. */
    public byte[] row(Bytes key) {
        return place(ROW, key.array());
    }

    public byte[] rowsEnd() {
        return place(LOG, 0).array();
    }

    public byte[] log(Dot dot) {
        return log(dot.actor(), dot.counter());
    }

    /** Where the log record of an actor's event is; counter 0 is before the actor's first. */
    public byte[] log(Actor actor, long counter) {
        return log(actor, counter, 0).array();
    }

    /** The engine key of the log record of an event that has a write id. */
    public byte[] namedLog(Dot dot, boolean hasFacts) {
        return log(dot.actor(), dot.counter(), 1).put((byte) (hasFacts ? 2 : 1)).array();
    }

    private ByteBuffer log(Actor actor, long counter, int more) {
        return place(LOG, 16 + more).putInt(actor.node()).putInt(actor.boot()).putLong(counter);
    }

    public byte[] logsStart() {
        return place(LOG, 0).array();
    }

    public byte[] logsEnd() {
        return place(CLOCK, 0).array();
    }

    public byte[] clock() {
        return place(CLOCK, 0).array();
    }

    byte[] pruned() {
        return place(PRUNED, 0).array();
    }

    public byte[] residual(Key key) {
        return residual(key.bytes());
    }

    public byte[] residual(Bytes key) {
        return place(RESIDUAL, key.array());
    }

    byte[] residualsStart() {
        return place(RESIDUAL, 0).array();
    }

    byte[] residualsEnd() {
        return place(CATCHING_UP, 0).array();
    }

    byte[] retired(int node) {
        return place(RETIRED, 4).putInt(node).array();
    }

    byte[] retiredStart() {
        return place(RETIRED, 0).array();
    }

    byte[] retiredEnd() {
        return place((byte) (RETIRED + 1), 0).array();
    }

    public byte[] generation() {
        return place(GENERATION, 0).array();
    }

    /** Where the writes of a generation begin. */
    public byte[] write(int generation) {
        return place(WRITE, 4).putInt(generation).array();
    }

    public byte[] write(int generation, WriteId name) {
        return named(WRITE, generation, name);
    }

    /** The start of the writes for which a second attempt was found in a generation. */
    public byte[] duplicates(int generation) {
        return place(DUPLICATE, 4).putInt(generation).array();
    }

    public byte[] duplicate(int generation, WriteId name) {
        return named(DUPLICATE, generation, name);
    }

    public byte[] duplicatesEnd() {
        return place((byte) (DUPLICATE + 1), 0).array();
    }

    public byte[] unnamed() {
        return place(UNNAMED, 0).array();
    }

    byte[] placement() {
        return place(PLACEMENT, 0).array();
    }

    public byte[] elementIndex(Key control) {
        return place(ELEMENT_INDEX, control.bytes().array());
    }

    /** The prefix of the entries of kind 18 for one large collection. */
    public byte[] elementOrder(Key control) {
        return place(ELEMENT_ORDER, control.bytes().array());
    }

    /** The prefix of the entries of kind 19 for one large collection. */
    public byte[] elementDigests(Key control) {
        return place(ELEMENT_DIGESTS, control.bytes().array());
    }

    /** The prefix of the entries of kind 20 for one stream. */
    public byte[] streamGroups(Key control) {
        return place(STREAM_GROUPS, control.bytes().array());
    }

    /** The engine key under which a row is kept as it was before an atomic program that may still be undone. */
    public byte[] undo(Bytes key) {
        return place(UNDO, key.length()).put(key.array()).array();
    }

    public byte[] undoEnd() {
        return place((byte) (UNDO + 1), 0).array();
    }

    /** The engine key of the earlier rows of one segment of a program. */
    public byte[] undoSegment(long program, int segment) {
        return place(UNDO_SEGMENT, Long.BYTES + Integer.BYTES)
                .putLong(program)
                .putInt(segment)
                .array();
    }

    public byte[] undoSegmentsEnd() {
        return place((byte) (UNDO_SEGMENT + 1), 0).array();
    }

    public byte[] resume() {
        return place(RESUME, 0).array();
    }

    /**
     * The engine key of the entry which says that the cleanup of expired leaves has to look at a row at this wall time.
     */
    public byte[] due(long millis, Bytes key) {
        return place(DUE, 8 + key.length()).putLong(millis).put(key.array()).array();
    }

    public static ExpiryIndex.Mark markOf(byte[] engineKey) {
        return new ExpiryIndex.Mark(
                ByteBuffer.wrap(engineKey).getLong(HEADER),
                new Key(Bytes.wrap(Arrays.copyOfRange(engineKey, HEADER + 8, engineKey.length))));
    }

    private byte[] named(byte kind, int generation, WriteId name) {
        return name.encodeTo(place(kind, 4 + WriteId.BYTES).putInt(generation)).array();
    }

    /** The generation in the engine key of a write with several attempts. */
    public static int generationOfDuplicate(byte[] engineKey) {
        return ByteBuffer.wrap(engineKey).getInt(HEADER);
    }

    /** The write id in the key of a record of kind 10 or 11. */
    public static WriteId idOfWrite(byte[] engineKey) {
        return WriteId.decode(Arrays.copyOfRange(engineKey, HEADER + 4, engineKey.length));
    }

    /** The event of a log record. */
    public static Dot dotOf(byte[] logKey) {
        ByteBuffer event = ByteBuffer.wrap(logKey).position(HEADER);
        return new Dot(new Actor(event.getInt(), event.getInt()), event.getLong());
    }

    static boolean isNamed(byte[] logKey) {
        return logKey.length > LOG_BYTES;
    }

    static boolean hasFacts(byte[] logKey) {
        return isNamed(logKey) && logKey[LOG_BYTES] == 2;
    }

    /** The key of the row in an engine key of kind 1 or 5. */
    public static Key keyOf(byte[] engineKey) {
        return new Key(Bytes.wrap(Arrays.copyOfRange(engineKey, HEADER, engineKey.length)));
    }
}
