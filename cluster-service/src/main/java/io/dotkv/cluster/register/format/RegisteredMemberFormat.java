package io.dotkv.cluster.register.format;

import static io.dotkv.cluster.register.format.RegisterFields.readFlag;
import static io.dotkv.cluster.register.format.RegisterFields.readId;
import static io.dotkv.cluster.register.format.RegisterFields.readNode;
import static io.dotkv.cluster.register.format.RegisterFields.readNumber;
import static io.dotkv.cluster.register.format.RegisterFields.readText;
import static io.dotkv.cluster.register.format.RegisterFields.writeFlag;
import static io.dotkv.cluster.register.format.RegisterFields.writeId;
import static io.dotkv.cluster.register.format.RegisterFields.writeText;

import io.dotkv.cluster.api.state.BootReserve;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;

/** The encoding of members, their roles and their departures, as {@link RegisterFormat} lays it out. */
final class RegisteredMemberFormat {
    private RegisteredMemberFormat() {}

    static void writeMember(ByteWriter writer, RegisteredMember member) {
        writeText(writer, member.node().name());
        writer.writeVarint(member.number());
        writeId(writer, member.instance());
        writer.writeVarint(member.boot());
        writer.writeLong(member.life());
        writer.writeLong(member.formerLife());
        writeId(writer, member.storageId());
    }

    static void writeRole(ByteWriter writer, MemberRole role) {
        writeText(writer, role.zone());
        writer.writeVarint(role.capacity());
        writeFlag(writer, role.leaving());
    }

    static MemberRole readRole(ByteReader reader) throws MalformedException {
        return new MemberRole(readText(reader, MemberRole.MAX_ZONE_LENGTH), readNumber(reader), readFlag(reader));
    }

    static RegisteredMember readMember(ByteReader reader) throws MalformedException {
        return new RegisteredMember(
                readNode(reader),
                readNumber(reader),
                readId(reader),
                readNumber(reader),
                reader.readLong(),
                reader.readLong(),
                readId(reader),
                MemberRole.USUAL,
                MemberRole.USUAL,
                0,
                BootReserve.NONE);
    }

    static void writeReserves(ByteWriter writer, List<RegisteredMember> members) {
        for (RegisteredMember member : members) {
            BootReserve reserve = member.reserve();
            writer.writeVarint(reserve.first());
            RegisterFields.writeList(writer, reserve.keepers(), RegisterFields::writeAcceptor);
            writer.writeVarint(reserve.version());
        }
    }

    /** The members with the reserves that follow. */
    static List<RegisteredMember> readReserves(ByteReader reader, List<RegisteredMember> members)
            throws MalformedException {
        List<RegisteredMember> read = new ArrayList<>();
        for (RegisteredMember member : members) {
            read.add(member.withReserve(readReserve(reader)));
        }
        return read;
    }

    private static BootReserve readReserve(ByteReader reader) throws MalformedException {
        return new BootReserve(
                readNumber(reader),
                RegisterFields.readList(reader, BootReserve.MOST_KEEPERS, RegisterFields::readAcceptor),
                reader.readVarint());
    }

    static void writeDeparture(ByteWriter writer, DepartedMember departure) {
        writeText(writer, departure.node().name());
        writer.writeVarint(departure.number());
        writeId(writer, departure.instance());
        writeFlag(writer, departure.how() == DepartedMember.How.REMOVED);
    }

    static DepartedMember readDeparture(ByteReader reader) throws MalformedException {
        return new DepartedMember(
                readNode(reader),
                readNumber(reader),
                readId(reader),
                readFlag(reader) ? DepartedMember.How.REMOVED : DepartedMember.How.LEFT);
    }
}
