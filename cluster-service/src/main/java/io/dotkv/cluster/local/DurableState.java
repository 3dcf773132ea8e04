package io.dotkv.cluster.local;

import static io.dotkv.cluster.register.format.RegisterFields.readList;
import static io.dotkv.cluster.register.format.RegisterFields.writeList;
import static io.dotkv.cluster.register.format.RegisterFields.writeText;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.bootstrap.Promise;
import io.dotkv.cluster.bootstrap.Promises;
import io.dotkv.cluster.register.format.RegionsFormat;
import io.dotkv.cluster.register.format.RegisterFields;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node that must survive a crash. Saved before anything is said that follows from it.
 *
 * @param instance the random id of this life of the data
 * @param incarnation the highest incarnation that was ever used
 * @param boot the highest boot number of this node's storage that is known
 * @param formation the agreed facts, once taken
 * @param promises the words given to formers, while there are none
 * @param members the other members, to find them again and to remember their boots
 */
record DurableState(
        String instance,
        long incarnation,
        int boot,
        Optional<Formation> formation,
        Promises promises,
        List<Member> members) {
    private static final int MAX_TEXT_BYTES = 4_096;

    DurableState {
        members = List.copyOf(members);
    }

    /** The state of the next start: the incarnation must be durable before it is used. */
    DurableState nextIncarnation() {
        return new DurableState(instance, incarnation + 1, boot, formation, promises, members);
    }

    /** With the formats of the members, which {@link #encode} leaves out. */
    DurableState with(SavedFormats formats) {
        return new DurableState(instance, incarnation, boot, formation, promises, formats.addTo(members));
    }

    /** What the node says of itself when it starts. */
    Member own(ClusterSettings settings) {
        NodeId self = settings.self();
        return new Member(
                self, incarnation, Health.ALIVE, settings.own().addresses(), instance, boot, self.name(), "started", 0);
    }

    Bytes encode() {
        ByteWriter writer = new ByteWriter(1_024);
        writeText(writer, instance);
        writer.writeVarint(incarnation);
        writer.writeVarint(boot);
        writer.writeByte(formation.isPresent() ? 1 : 0);
        formation.ifPresent(facts -> writeFormation(writer, facts));
        writeList(writer, promises.words(), DurableState::writePromise);
        writeList(writer, members, DurableState::writeMember);
        formation.ifPresent(facts -> writeRegionsAndRules(writer, facts));
        return Bytes.wrap(writer.toByteArray());
    }

    /** Refuses whatever {@link #encode} did not write. */
    static DurableState decode(Bytes bytes) throws MalformedException {
        ByteReader reader = new ByteReader(bytes.array());
        try {
            DurableState state = new DurableState(
                    readText(reader),
                    reader.readVarint(),
                    reader.readSize(Integer.MAX_VALUE),
                    reader.readByte() == 1 ? Optional.of(readFormation(reader)) : Optional.empty(),
                    new Promises(readList(reader, reader.remaining(), DurableState::readPromise)),
                    readList(reader, ClusterPeer.Knowledge.MAX_MEMBERS, DurableState::readMember));
            if (reader.remaining() > 0 && state.formation.isPresent()) {
                state = state.foundedWith(readRegionsAndRules(reader, state.formation.get()));
            }
            reader.expectEnd();
            return state;
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private DurableState foundedWith(Formation facts) {
        return new DurableState(instance, incarnation, boot, Optional.of(facts), promises, members);
    }

    /** Writes only as much as the formation needs, so that the releases without regions or rules can read the rest. */
    private static void writeRegionsAndRules(ByteWriter writer, Formation facts) {
        boolean hasRules = !facts.rules().equals(PartitionRules.BY_KEY);
        if (hasRules || facts.regions().isOn()) {
            RegionsFormat.write(writer, facts.regions());
        }
        if (hasRules) {
            writer.writeVarint(Integer.toUnsignedLong(facts.rules().bits()));
        }
    }

    private static Formation readRegionsAndRules(ByteReader reader, Formation plain) throws MalformedException {
        Regions regions = RegionsFormat.read(reader);
        Formation facts = regions.isOn() ? plain.with(regions) : plain;
        return reader.remaining() > 0 ? facts.with(new PartitionRules((int) reader.readVarint())) : facts;
    }

    private static void writeFormation(ByteWriter writer, Formation formation) {
        writeText(writer, formation.clusterId());
        writer.writeBytes(formation.clusterKey());
        writeNodes(writer, formation.members());
        formation.instances().forEach(instance -> writeText(writer, instance));
        writer.writeVarint(formation.partitions());
        writer.writeVarint(formation.replicas());
    }

    private static Formation readFormation(ByteReader reader) throws MalformedException {
        String clusterId = readText(reader);
        Bytes key = reader.readBytes();
        List<NodeId> members = readNodes(reader);
        List<String> instances = new ArrayList<>();
        for (int founder = 0; founder < members.size(); founder++) {
            instances.add(readText(reader));
        }
        int partitions = reader.readSize(Formation.MAX_PARTITIONS);
        int replicas = reader.readSize(Formation.MAX_REPLICAS);
        return new Formation(clusterId, key, members, instances, partitions, replicas);
    }

    private static void writePromise(ByteWriter writer, Promise promise) {
        writeText(writer, promise.former().name());
        writeText(writer, promise.formerInstance());
        writeText(writer, promise.clusterId());
        writeNodes(writer, promise.founders());
    }

    private static Promise readPromise(ByteReader reader) throws MalformedException {
        return new Promise(new NodeId(readText(reader)), readText(reader), readText(reader), readNodes(reader));
    }

    private static void writeMember(ByteWriter writer, Member member) {
        writeText(writer, member.node().name());
        writer.writeVarint(member.incarnation());
        writeText(writer, member.health().name());
        writeOptional(writer, member.addresses().storage());
        writeOptional(writer, member.addresses().gossip());
        writeOptional(writer, member.addresses().cluster());
        writeOptional(writer, member.addresses().replication());
        writeText(writer, member.instance());
        writer.writeVarint(member.boot());
        writeText(writer, member.noticedBy());
        writeText(writer, member.reason());
        writer.writeVarint(member.sinceMillis());
    }

    private static Member readMember(ByteReader reader) throws MalformedException {
        return new Member(
                new NodeId(readText(reader)),
                reader.readVarint(),
                readHealth(reader),
                new Addresses(readOptional(reader), readOptional(reader), readOptional(reader), readOptional(reader)),
                readText(reader),
                reader.readSize(Integer.MAX_VALUE),
                readText(reader),
                readText(reader),
                reader.readVarint());
    }

    private static Health readHealth(ByteReader reader) throws MalformedException {
        String name = readText(reader);
        for (Health health : Health.values()) {
            if (health.name().equals(name)) {
                return health;
            }
        }
        throw new MalformedException("no such health: " + name);
    }

    private static void writeNodes(ByteWriter writer, List<NodeId> nodes) {
        writeList(writer, nodes, (each, node) -> writeText(each, node.name()));
    }

    private static List<NodeId> readNodes(ByteReader reader) throws MalformedException {
        return readList(reader, Formation.MAX_MEMBERS, each -> new NodeId(readText(each)));
    }

    private static void writeOptional(ByteWriter writer, Optional<String> text) {
        writeText(writer, text.orElse(""));
    }

    private static Optional<String> readOptional(ByteReader reader) throws MalformedException {
        String text = readText(reader);
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static String readText(ByteReader reader) throws MalformedException {
        return RegisterFields.readText(reader, MAX_TEXT_BYTES);
    }
}
