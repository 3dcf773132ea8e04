package io.dotkv.cluster.register.format;

import static io.dotkv.cluster.register.format.RegisterFields.readAcceptor;
import static io.dotkv.cluster.register.format.RegisterFields.readBallot;
import static io.dotkv.cluster.register.format.RegisterFields.readFlag;
import static io.dotkv.cluster.register.format.RegisterFields.readId;
import static io.dotkv.cluster.register.format.RegisterFields.readList;
import static io.dotkv.cluster.register.format.RegisterFields.readMap;
import static io.dotkv.cluster.register.format.RegisterFields.readNumber;
import static io.dotkv.cluster.register.format.RegisterFields.readStart;
import static io.dotkv.cluster.register.format.RegisterFields.writeAcceptor;
import static io.dotkv.cluster.register.format.RegisterFields.writeBallot;
import static io.dotkv.cluster.register.format.RegisterFields.writeFlag;
import static io.dotkv.cluster.register.format.RegisterFields.writeId;
import static io.dotkv.cluster.register.format.RegisterFields.writeList;
import static io.dotkv.cluster.register.format.RegisterFields.writeMap;
import static io.dotkv.cluster.register.format.RegisterFields.writeStart;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.Acceptors;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.MoveSettings;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import io.dotkv.kernel.rules.RuleState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The compact binary encoding of the register's state and of an acceptor's record. Messages between nodes carry the
 * state in this form, too. Every byte sequence decodes to a well-formed value or is refused.
 *
 * <pre>
 * state     byte version, state body, 4 bytes CRC-32C of all before
 * accepted  byte version, ballot, state body, 4 bytes CRC-32C
 * record    byte version, acceptor self, start, byte recollected, ballot promised, byte 0 or 1 and when 1: ballot, state body; byte taken back,
 *           varint starts, per start: acceptor, start; 4 bytes CRC-32C
 * body      id cluster, 32 bytes key, varint version, varint next number,
 *           varint members, per member: text name, varint number, id instance, varint boot, 8 bytes life, 8 bytes former life, id storage,
 *           varint departures, per departure: text name, varint number, id instance, byte how,
 *           layout as {@link LayoutFormat} says,
 *           acceptors present, acceptors former,
 *           varint floors, per floor: varint number, varint boot; varint retirements, per retirement: varint number, varint below, 8 bytes attempt,
 *           varint layout version, byte committed, varint ends, per end: varint partition, dot set,
 *           varint replicas wanted, varint roles, per role that is not the usual one: varint number, text zone, varint capacity, byte leaving,
 *           byte moves paused, varint bytes per second, varint fallbacks, per fallback: varint number, varint since,
 *           varint configured roles, per one that differs from the role of its member: as above,
 *           only with regions, per member: varint first reserved boot, acceptors keepers, varint version,
 *           varint revision of the access policy, its bytes,
 *           varint revision of the settings, their bytes as {@link SettingsFormat} says,
 *           the regions as {@link RegionsFormat} says,
 *           varint homes, per home: varint number,
 *           the bytes of the {@link RuleState}
 * acceptors varint count, per acceptor: text name, id instance
 * ballot    varint round, 8 bytes life
 * start     varint number, 8 bytes life
 * id        byte 0 and 16 bytes, for 32 hexadecimal digits; else byte 1 and text
 * text      varint length, UTF-8
 * </pre>
 */
public final class RegisterFormat {
    private static final int VERSION = 9;

    /**
     * Without the last line of the body. States that need no more are still written so, for nodes that know no other.
     */
    private static final int NO_RULES = 8;

    /** Also without the line before. */
    private static final int NO_HOMES = 7;

    /** Also without the line before. */
    private static final int NO_REGIONS = 6;

    /** Also without the line before. */
    private static final int NO_SETTINGS = 5;

    /** Also without the line before. */
    private static final int NO_ACCESS_POLICY = 4;

    /** Also without the line before. */
    private static final int NO_CONFIGURED_ROLES = 3;

    /** Also without the line before. */
    private static final int NO_MOVE_SETTINGS = 2;

    /** The version of states in which partitions did not move: also without the line before. */
    private static final int FIXED_LAYOUT = 1;

    /**
     * What every cluster of that version was to have. It stored only the replicas that it had, and those are fewer if
     * fewer nodes formed it.
     */
    private static final int FIXED_REPLICAS = 3;

    private RegisterFormat() {}

    public static byte[] encode(ClusterState state) {
        return encode(versionOf(state), sizeOf(state), state, RegisterFormat::writeState);
    }

    public static ClusterState decodeState(byte[] encoded) throws MalformedException {
        return decode(encoded, "a cluster state", RegisterFormat::readState);
    }

    public static byte[] encode(Accepted accepted) {
        ClusterState state = accepted.state();
        return encode(versionOf(state), sizeOf(state), accepted, RegisterFormat::writeAccepted);
    }

    public static Accepted decodeAccepted(byte[] encoded) throws MalformedException {
        return decode(encoded, "an accepted value", RegisterFormat::readAccepted);
    }

    public static byte[] encode(AcceptorRecord record) {
        Optional<ClusterState> state = record.accepted().map(Accepted::state);
        return encode(
                state.map(RegisterFormat::versionOf).orElse(NO_MOVE_SETTINGS),
                256 + state.map(RegisterFormat::sizeOf).orElse(0),
                record,
                RegisterFormat::writeRecord);
    }

    public static AcceptorRecord decodeRecord(byte[] encoded) throws MalformedException {
        return decode(encoded, "an acceptor's record", RegisterFormat::readRecord);
    }

    /** Reads a value in a version of the format, or refuses. */
    private interface Body<T> {
        T read(ByteReader reader, int version) throws MalformedException;
    }

    private static int versionOf(ClusterState state) {
        if (!state.layout().ruleState().equals(RuleState.NONE)) {
            return VERSION;
        }
        if (!state.layout().homes().isEmpty()) {
            return NO_RULES;
        }
        if (!state.regions().equals(Regions.NONE)) {
            return NO_HOMES;
        }
        if (state.settings().revision() > 0) {
            return NO_REGIONS;
        }
        if (state.access().revision() > 0) {
            return NO_SETTINGS;
        }
        if (!configured(state).isEmpty() || isReturning(state.layout())) {
            return NO_ACCESS_POLICY;
        }
        return state.moves().equals(MoveSettings.USUAL) && !state.hasFallbacks()
                ? NO_MOVE_SETTINGS
                : NO_CONFIGURED_ROLES;
    }

    private static boolean isReturning(NumberedLayout layout) {
        return layout.isMoving()
                && !layout.which(placement -> placement.phase() == Placement.Phase.RETURNING)
                        .isEmpty();
    }

    private static <T> byte[] encode(int version, int size, T value, BiConsumer<ByteWriter, T> body) {
        ByteWriter writer = new ByteWriter(size);
        writer.writeByte(version);
        body.accept(writer, value);
        writer.writeChecksum();
        return writer.toByteArray();
    }

    private static <T> T decode(byte[] encoded, String what, Body<T> body) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded);
        int version = reader.readByte();
        if (version > VERSION) {
            throw new NewerFormatException(what + " of unknown version " + version);
        }
        if (version < FIXED_LAYOUT) {
            throw new MalformedException(what + " of unknown version " + version);
        }
        try {
            T value = body.read(reader, version);
            reader.expectEnd();
            return value;
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static int sizeOf(ClusterState state) {
        return 256
                + state.access().policy().length()
                + 64 * (state.members().size() + state.departures().size())
                + 12 * state.layout().partitions()
                + 8 * state.retirements().floors().size()
                + state.retirements().pending().values().stream()
                        .mapToInt(retirement -> 32 + 12 * retirement.ends().size())
                        .sum();
    }

    private static void writeRecord(ByteWriter writer, AcceptorRecord record) {
        writeAcceptor(writer, record.self());
        writeStart(writer, record.start());
        writeFlag(writer, record.isRecollected());
        writeBallot(writer, record.promised());
        writeFlag(writer, record.accepted().isPresent());
        record.accepted().ifPresent(value -> writeAccepted(writer, value));
        writeFlag(writer, record.isTakenBack());
        writeMap(writer, record.starts(), RegisterFields::writeAcceptor, RegisterFields::writeStart);
    }

    private static AcceptorRecord readRecord(ByteReader reader, int version) throws MalformedException {
        return new AcceptorRecord(
                readAcceptor(reader),
                readStart(reader),
                readFlag(reader),
                readBallot(reader),
                readFlag(reader) ? Optional.of(readAccepted(reader, version)) : Optional.empty(),
                readFlag(reader),
                readMap(reader, RegisterFields::readAcceptor, RegisterFields::readStart));
    }

    private static void writeAccepted(ByteWriter writer, Accepted accepted) {
        writeBallot(writer, accepted.ballot());
        writeState(writer, accepted.state());
    }

    private static Accepted readAccepted(ByteReader reader, int version) throws MalformedException {
        return new Accepted(readBallot(reader), readState(reader, version));
    }

    private static void writeState(ByteWriter writer, ClusterState state) {
        writeId(writer, state.clusterId());
        writer.writeBytes(state.clusterKey());
        writer.writeVarint(state.version());
        writer.writeVarint(state.nextNumber());
        writeList(writer, state.members(), RegisteredMemberFormat::writeMember);
        writeList(writer, state.departures(), RegisteredMemberFormat::writeDeparture);
        LayoutFormat.write(writer, state.layout());
        writeList(writer, state.acceptors().present(), RegisterFields::writeAcceptor);
        writeList(writer, state.acceptors().former(), RegisterFields::writeAcceptor);
        writeMap(writer, state.retirements().floors(), RegisterFields::writeNumber, RegisterFields::writeNumber);
        long layout = state.layout().version();
        writeList(
                writer,
                state.retirements().pending().values(),
                (to, each) -> RetirementFormat.writeRetirement(to, each, layout));
        writer.writeVarint(state.layout().replicas());
        writeMap(writer, roles(state), RegisterFields::writeNumber, RegisteredMemberFormat::writeRole);
        int version = versionOf(state);
        if (version > NO_MOVE_SETTINGS) {
            writeFlag(writer, state.moves().isPaused());
            writer.writeVarint(state.moves().bytesPerSecond());
            writeMap(writer, fallbacks(state), RegisterFields::writeNumber, ByteWriter::writeVarint);
        }
        if (version > NO_CONFIGURED_ROLES) {
            writeMap(writer, configured(state), RegisterFields::writeNumber, RegisteredMemberFormat::writeRole);
        }
        if (version > NO_REGIONS) {
            RegisteredMemberFormat.writeReserves(writer, state.members());
        }
        if (version > NO_ACCESS_POLICY) {
            writer.writeVarint(state.access().revision());
            writer.writeBytes(state.access().policy());
        }
        if (version > NO_SETTINGS) {
            writer.writeVarint(state.settings().revision());
            writer.writeBytes(SettingsFormat.encode(state.settings().value()));
        }
        if (version > NO_REGIONS) {
            RegionsFormat.write(writer, state.regions());
        }
        if (version > NO_HOMES) {
            writeList(writer, state.layout().homes(), RegisterFields::writeNumber);
        }
        if (version > NO_RULES) {
            writer.writeBytes(state.layout().ruleState().encode());
        }
    }

    /** The roles in the options of members that have another one, by node number. */
    private static SortedMap<Integer, MemberRole> configured(ClusterState state) {
        SortedMap<Integer, MemberRole> roles = new TreeMap<>();
        state.members().stream()
                .filter(member ->
                        !member.configured().leaving(member.role().leaving()).equals(member.role()))
                .forEach(member -> roles.put(member.number(), member.configured()));
        return roles;
    }

    private static List<RegisteredMember> readConfigured(ByteReader reader, int version, List<RegisteredMember> members)
            throws MalformedException {
        Map<Integer, MemberRole> roles = version > NO_CONFIGURED_ROLES
                ? readMap(reader, RegisterFields::readNumber, RegisteredMemberFormat::readRole)
                : new TreeMap<>();
        return members.stream()
                .map(member -> member.withConfigured(
                        roles.getOrDefault(member.number(), member.role()).leaving(false)))
                .toList();
    }

    /** Since when members may keep writes for others, by node number. */
    private static SortedMap<Integer, Long> fallbacks(ClusterState state) {
        SortedMap<Integer, Long> fallbacks = new TreeMap<>();
        state.members().stream()
                .filter(RegisteredMember::isFallback)
                .forEach(member -> fallbacks.put(member.number(), member.fallback()));
        return fallbacks;
    }

    /** The roles that are not the usual one, by node number. */
    private static SortedMap<Integer, MemberRole> roles(ClusterState state) {
        SortedMap<Integer, MemberRole> roles = new TreeMap<>();
        for (RegisteredMember member : state.members()) {
            if (!member.role().equals(MemberRole.USUAL)) {
                roles.put(member.number(), member.role());
            }
        }
        return roles;
    }

    private static ClusterState readState(ByteReader reader, int version) throws MalformedException {
        String clusterId = readId(reader);
        Bytes clusterKey = reader.readBytes();
        long stateVersion = reader.readVarint();
        int nextNumber = readNumber(reader);
        List<RegisteredMember> members = readList(reader, ClusterState.MAX_MEMBERS, RegisteredMemberFormat::readMember);
        List<DepartedMember> departures = readList(reader, reader.remaining(), RegisteredMemberFormat::readDeparture);
        NumberedLayout layout = LayoutFormat.read(reader);
        Acceptors acceptors = new Acceptors(
                readList(reader, Acceptors.MOST, RegisterFields::readAcceptor),
                readList(reader, Acceptors.MOST, RegisterFields::readAcceptor));
        Retirements retirements = RetirementFormat.readRetirements(reader);
        if (version == FIXED_LAYOUT) {
            retirements = RetirementFormat.withAllEnds(retirements, layout);
            layout = layout.withReplicas(Math.max(layout.replicas(), FIXED_REPLICAS));
        } else {
            layout = layout.withReplicas(readNumber(reader));
            SortedMap<Integer, MemberRole> roles =
                    readMap(reader, RegisterFields::readNumber, RegisteredMemberFormat::readRole);
            members = members.stream()
                    .map(member -> member.withRole(roles.getOrDefault(member.number(), MemberRole.USUAL)))
                    .toList();
        }
        MoveSettings moves = MoveSettings.USUAL;
        if (version > NO_MOVE_SETTINGS) {
            moves = new MoveSettings(readFlag(reader), reader.readVarint());
            SortedMap<Integer, Long> fallbacks = readMap(reader, RegisterFields::readNumber, ByteReader::readVarint);
            members = members.stream()
                    .map(member -> member.withFallback(fallbacks.getOrDefault(member.number(), 0L)))
                    .toList();
        }
        members = readConfigured(reader, version, members);
        members = version > NO_REGIONS ? RegisteredMemberFormat.readReserves(reader, members) : members;
        AccessRecord access = version > NO_ACCESS_POLICY
                ? new AccessRecord(reader.readVarint(), reader.readBytes())
                : AccessRecord.NONE;
        SettingsRecord settings = version > NO_SETTINGS
                ? new SettingsRecord(reader.readVarint(), SettingsFormat.decode(reader.readBytes()))
                : SettingsRecord.NONE;
        Regions regions = version > NO_REGIONS ? RegionsFormat.read(reader) : Regions.NONE;
        if (version > NO_HOMES) {
            layout = layout.withHomes(
                    layout.version(),
                    new TreeSet<>(readList(reader, ClusterState.MAX_MEMBERS, RegisterFields::readNumber)));
        }
        if (version > NO_RULES) {
            layout = layout.with(RuleState.decode(reader.readBytes()));
        }
        return new ClusterState(
                stateVersion,
                clusterId,
                clusterKey,
                nextNumber,
                members,
                departures,
                layout,
                acceptors,
                retirements,
                moves,
                access,
                settings,
                regions);
    }
}
