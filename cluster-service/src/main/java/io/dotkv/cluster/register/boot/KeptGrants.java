package io.dotkv.cluster.register.boot;

import io.dotkv.cluster.api.BootGrants.Grant;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.register.format.RegisterFields;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import java.util.List;

/**
 * What a {@link Keeper} has on its disk.
 *
 * <pre>
 * document  byte version, varint and 8 bytes start, varint trusted above, varint entries,
 *           per entry: varint member, grant last, grant former; 4 bytes CRC-32C
 * grant     varint boot, 8 bytes life
 * </pre>
 *
 * @param start the start of the node's acceptor in which this was written. The acceptor begins another start when the
 *     disk is a copy, which may lack grants, or this whole document
 * @param trustedAbove the keeper may have forgotten grants from reserves up to this version of the agreed state
 * @param entries at most one for each member
 */
public record KeptGrants(AcceptorStart start, long trustedAbove, List<Entry> entries) {
    /** Those of a disk that has no such document. */
    public static final KeptGrants NONE = new KeptGrants(AcceptorStart.FIRST, 0, List.of());

    private static final int VERSION = 1;
    private static final long NOTHING_TRUSTED = Long.MAX_VALUE;

    /**
     * The grants to one member.
     *
     * @param member its number
     * @param former the highest grant to another process than that of {@code last}
     */
    public record Entry(int member, Grant last, Grant former) {}

    public KeptGrants {
        entries = List.copyOf(entries);
    }

    /** The same when it was read from a copy. */
    public KeptGrants ofCopy() {
        return new KeptGrants(start, NOTHING_TRUSTED, entries);
    }

    /** Whether grants from any reserve may be missing, when the node's acceptor is in that start. */
    boolean isInDoubt(AcceptorStart present) {
        return trustedAbove == NOTHING_TRUSTED || !start.equals(present);
    }

    Entry of(int member) {
        return entries.stream()
                .filter(entry -> entry.member == member)
                .findFirst()
                .orElse(new Entry(member, Grant.NONE, Grant.NONE));
    }

    public byte[] encode() {
        ByteWriter writer = new ByteWriter(128);
        writer.writeByte(VERSION);
        writer.writeVarint(start.number());
        writer.writeLong(start.life());
        writer.writeVarint(trustedAbove);
        RegisterFields.writeList(writer, entries, (out, entry) -> {
            out.writeVarint(entry.member);
            write(out, entry.last);
            write(out, entry.former);
        });
        writer.writeChecksum();
        return writer.toByteArray();
    }

    private static void write(ByteWriter writer, Grant grant) {
        writer.writeVarint(grant.boot());
        writer.writeLong(grant.life());
    }

    /** Refuses whatever {@link #encode} did not write. */
    public static KeptGrants decode(byte[] encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded);
        int version = reader.readByte();
        if (version != VERSION) {
            throw new NewerFormatException("granted boots of unknown version " + version);
        }
        try {
            KeptGrants grants = new KeptGrants(
                    new AcceptorStart(reader.readVarint(), reader.readLong()),
                    reader.readVarint(),
                    RegisterFields.readList(
                            reader,
                            ClusterState.MAX_MEMBERS,
                            in -> new Entry(in.readSize(Integer.MAX_VALUE), read(in), read(in))));
            reader.expectEnd();
            return grants;
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static Grant read(ByteReader reader) throws MalformedException {
        return new Grant(reader.readSize(Integer.MAX_VALUE), reader.readLong());
    }
}
