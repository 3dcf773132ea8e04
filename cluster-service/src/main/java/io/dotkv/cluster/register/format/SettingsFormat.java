package io.dotkv.cluster.register.format;

import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The encoding of the settings of the databases.
 *
 * <pre>
 * settings  strict, varint databases, per database: text policy, varint bytes;
 *           varint options, per option: varint node number, strict;
 *           only if a database has a region or a handover: varint count, for each: varint database, region
 * region    text name, flag; with a handover: varint id, text target, varint count, the idle node numbers
 * strict    varint number of the database, 0 for none
 * </pre>
 */
public final class SettingsFormat {
    private static final int MAX_POLICY_LENGTH = 32;

    private SettingsFormat() {}

    public static Bytes encode(KeyspaceSettings settings) {
        ByteWriter writer = new ByteWriter(512);
        writeStrict(writer, settings.strictDatabase());
        RegisterFields.writeList(writer, settings.caches(), (to, limit) -> {
            RegisterFields.writeText(to, limit.policy().name());
            to.writeVarint(limit.maxBytes());
        });
        RegisterFields.writeMap(
                writer, settings.strictOptions(), RegisterFields::writeNumber, SettingsFormat::writeStrict);
        if (!settings.regions().isEmpty()) {
            RegisterFields.writeMap(
                    writer, settings.regions(), RegisterFields::writeNumber, SettingsFormat::writeRegion);
        }
        return Bytes.wrap(writer.toByteArray());
    }

    /** @throws IllegalArgumentException if the bytes are no settings */
    public static KeyspaceSettings decode(Bytes encoded) {
        ByteReader reader = new ByteReader(encoded.array());
        try {
            KeyspaceSettings settings = new KeyspaceSettings(
                    readStrict(reader),
                    RegisterFields.readList(reader, DatabaseKeys.COUNT, SettingsFormat::readLimit),
                    RegisterFields.readMap(reader, RegisterFields::readNumber, SettingsFormat::readStrict),
                    reader.remaining() == 0
                            ? new TreeMap<>()
                            : RegisterFields.readMap(reader, RegisterFields::readNumber, SettingsFormat::readRegion));
            reader.expectEnd();
            return settings;
        } catch (MalformedException e) {
            throw new IllegalArgumentException("the settings of the databases are malformed: " + e.getMessage(), e);
        }
    }

    private static KeyspaceSettings.CacheLimit readLimit(ByteReader reader) throws MalformedException {
        return new KeyspaceSettings.CacheLimit(
                EvictionPolicy.valueOf(RegisterFields.readText(reader, MAX_POLICY_LENGTH)), reader.readVarint());
    }

    private static void writeStrict(ByteWriter writer, int database) {
        writer.writeVarint(database == KeyspaceSettings.NO_STRICT_DATABASE ? 0 : database);
    }

    private static int readStrict(ByteReader reader) throws MalformedException {
        int number = RegisterFields.readNumber(reader);
        return number == 0 ? KeyspaceSettings.NO_STRICT_DATABASE : number;
    }

    private static void writeRegion(ByteWriter writer, DatabaseRegion region) {
        DatabaseRegion.Handover handover = region.handover();
        RegisterFields.writeText(writer, region.region());
        RegisterFields.writeFlag(writer, handover != null);
        if (handover != null) {
            writer.writeVarint(handover.id());
            RegisterFields.writeText(writer, handover.target());
            RegisterFields.writeList(writer, handover.idle(), RegisterFields::writeNumber);
        }
    }

    private static DatabaseRegion readRegion(ByteReader reader) throws MalformedException {
        return new DatabaseRegion(
                RegisterFields.readText(reader, Regions.MAX_NAME_LENGTH),
                RegisterFields.readFlag(reader)
                        ? new DatabaseRegion.Handover(
                                reader.readVarint(),
                                RegisterFields.readText(reader, Regions.MAX_NAME_LENGTH),
                                new TreeSet<>(RegisterFields.readList(
                                        reader, reader.remaining(), RegisterFields::readNumber)))
                        : null);
    }
}
