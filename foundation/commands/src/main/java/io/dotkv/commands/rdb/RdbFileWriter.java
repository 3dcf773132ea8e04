package io.dotkv.commands.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.Locale;
import java.util.function.Consumer;

/** Writes an RDB file as a stream of bytes. One thread. */
public final class RdbFileWriter {

    private final RdbVersion version;
    private final RdbOutput out;
    private long checksum;
    private int database = -1;

    /** @param file gets the bytes, piece by piece */
    public RdbFileWriter(RdbVersion version, Consumer<Bytes> file) {
        this.version = version;
        this.out = new RdbOutput(piece -> {
            checksum = Crc64.after(checksum, piece.array(), piece.length());
            file.accept(piece);
        });
        out.raw(Bytes.utf8(String.format(
                Locale.ROOT, version == RdbVersion.VALKEY_9 ? "VALKEY%03d" : "REDIS%04d", version.number())));
    }

    /** Only if the version {@linkplain RdbVersion#hasFunctions has functions}. */
    public void library(Bytes source) {
        out.code(DumpedLibraries.LIBRARY).string(source);
    }

    /**
     * @param elements in their order, each name once, and at least one. They are walked twice
     * @return false if the version has no place for the expiries of the fields, which were written without them
     * @throws CommandException before anything is written, if the file cannot express the value
     */
    public boolean key(RdbItem.RdbKey key, Iterable<Element> elements) {
        RdbValueWriter value = new RdbValueWriter(key.kind(), elements, version);
        CommandException.unless(
                version != RdbVersion.REDIS_7_2 || !value.hasAmbiguousLength(),
                "ERR an entry has a length that Redis and Valkey 9 read differently, so it needs RDB version 12 or 80");
        if (key.database() != database) {
            database = key.database();
            out.code(RdbFile.SELECT).length(database);
        }
        if (key.expiresMillis() != 0) {
            out.code(RdbFile.EXPIRY_MILLIS).littleEndian(key.expiresMillis(), Long.BYTES);
        }
        value.writeTo(out.code(value.type().code).string(key.name()));
        return version.hasFieldExpiries() || !value.hasExpiringFields();
    }

    /** Writes the end and the checksum. No server loads a file without them. */
    public void finish() {
        out.code(RdbFile.END).spill();
        out.littleEndian(checksum, Long.BYTES).spill();
    }
}
