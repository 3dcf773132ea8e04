package io.dotkv.cluster.local;

import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.register.format.RegisterFields;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The {@linkplain Feature formats} of the other members: the version of the messages that each understands. They are
 * saved on disk so that a starting node knows them even for members that are down. The formats are one <i>document</i>,
 * a unit that {@link ClusterStore} saves. They are saved before the document that lists the members, so that a crash
 * between the two saves does not leave a new member without its format. A member whose format is unknown counts as too
 * old for this release.
 *
 * @param ofOthers the format of a member without an entry
 */
record SavedFormats(List<SavedFormats.Announced> entries, int ofOthers) {
    static final SavedFormats NONE = new SavedFormats(List.of());

    /**
     * Replaces a damaged document. Each member gets the oldest supported format. With an unknown format, the members
     * would count as too old, and this node does not serve while a member is too old.
     */
    private static final SavedFormats DAMAGED = new SavedFormats(List.of(), Feature.OLDEST_FORMAT);

    private static final int MAX_NAME_BYTES = 4_096;

    record Announced(String node, long incarnation, int format) {}

    SavedFormats(List<Announced> entries) {
        this(entries, Feature.UNKNOWN_FORMAT);
    }

    static SavedFormats of(List<Member> members) {
        return new SavedFormats(members.stream()
                .filter(member -> member.format() != Feature.UNKNOWN_FORMAT)
                .map(member -> new Announced(member.node().name(), member.incarnation(), member.format()))
                .toList());
    }

    /**
     * Gives the members their saved formats. A member never returns to an older format, so a saved format is also valid
     * after that member has restarted.
     */
    List<Member> addTo(List<Member> members) {
        Map<String, Announced> byNode = new TreeMap<>();
        entries.forEach(entry -> byNode.put(entry.node, entry));
        return members.stream()
                .map(member -> {
                    Announced entry = byNode.get(member.node().name());
                    return member.withFormat(entry == null ? ofOthers : entry.format);
                })
                .toList();
    }

    Bytes encode() {
        ByteWriter writer = new ByteWriter(256);
        RegisterFields.writeList(writer, entries, (out, entry) -> {
            RegisterFields.writeText(out, entry.node);
            out.writeVarint(entry.incarnation);
            out.writeVarint(entry.format);
        });
        return Bytes.wrap(writer.toByteArray());
    }

    /**
     * Reads the formats. A damaged document is no error, because the first exchange with another member supplies the
     * formats again.
     */
    static SavedFormats read(ClusterStore store) {
        try {
            Optional<ClusterStore.Saved> saved = store.load(ClusterStore.Document.FORMATS);
            return saved.isEmpty() ? NONE : decode(saved.get().content());
        } catch (IOException | MalformedException e) {
            return DAMAGED;
        }
    }

    static SavedFormats decode(Bytes bytes) throws MalformedException {
        return new SavedFormats(RegisterFields.readList(
                new ByteReader(bytes.array()),
                ClusterPeer.Knowledge.MAX_MEMBERS,
                in -> new Announced(
                        RegisterFields.readText(in, MAX_NAME_BYTES), in.readVarint(), in.readSize(Integer.MAX_VALUE))));
    }
}
