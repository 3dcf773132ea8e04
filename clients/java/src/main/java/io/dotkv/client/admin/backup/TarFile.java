package io.dotkv.client.admin.backup;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Writes and reads regular files in the ustar format, with the binary sizes of GNU tar from 8 GiB on. Any thread. */
final class TarFile {
    private static final int BLOCK = 512;
    private static final int NAME_BYTES = 100;
    private static final int SIZE = 124;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;

    private TarFile() {}

    /** Writes these files of a folder. Their names are short and ASCII. */
    static void write(Path folder, Collection<String> names, OutputStream out) throws IOException {
        for (String name : names) {
            Path file = folder.resolve(name);
            long size = Files.size(file);
            out.write(header(name, size, Files.getLastModifiedTime(file).to(TimeUnit.SECONDS)));
            Files.copy(file, out);
            out.write(new byte[Math.floorMod(-size, BLOCK)]);
        }
        out.write(new byte[2 * BLOCK]);
    }

    static byte[] header(String name, long size, long seconds) {
        boolean isLarge = size >= 1L << 33;
        ByteBuffer header = ByteBuffer.allocate(BLOCK)
                .put(0, ascii(name))
                .put(
                        NAME_BYTES,
                        ascii(String.format(
                                Locale.ROOT,
                                "%07o\0%07o\0%07o\0%011o\0%011o",
                                0600,
                                0,
                                0,
                                isLarge ? 0 : size,
                                seconds)))
                .put(TYPE, (byte) '0')
                .put(257, ascii("ustar\0" + "00"));
        if (isLarge) {
            header.putInt(SIZE, Integer.MIN_VALUE).putLong(SIZE + Integer.BYTES, size);
        }
        return header.put(CHECKSUM, ascii(String.format(Locale.ROOT, "%06o\0 ", checksum(header.array()))))
                .array();
    }

    /** The regular files of an archive, by name. Nothing is extracted. */
    static SortedMap<String, ByteSource> read(Path archive) throws IOException {
        ByteSource all = MoreFiles.asByteSource(archive);
        long end = all.size();
        SortedMap<String, ByteSource> files = new TreeMap<>();
        for (long at = 0; ; ) {
            byte[] header = all.slice(at, BLOCK).read();
            if (Arrays.equals(header, new byte[BLOCK])) {
                return files;
            }
            long size = header.length == BLOCK && octal(header, CHECKSUM, 8) == checksum(header) ? size(header) : -1;
            if (size < 0 || size > end - at - BLOCK) {
                throw new BackupException(
                        archive + " is not a tar file, or is damaged or cut off after byte " + at + ".");
            }
            if (header[TYPE] == '0') {
                files.put(text(header, 0, NAME_BYTES).replaceFirst("^\\./", ""), all.slice(at + BLOCK, size));
            }
            at += BLOCK + size + Math.floorMod(-size, BLOCK);
        }
    }

    private static long size(byte[] header) {
        return header[SIZE] < 0 ? ByteBuffer.wrap(header).getLong(SIZE + Integer.BYTES) : octal(header, SIZE, 12);
    }

    private static long checksum(byte[] header) {
        return IntStream.range(0, BLOCK)
                .map(at -> at >= CHECKSUM && at < TYPE ? ' ' : header[at] & 0xff)
                .sum();
    }

    private static long octal(byte[] header, int at, int length) {
        return Objects.requireNonNullElse(
                Longs.tryParse(text(header, at, length).strip(), 8), -1L);
    }

    private static String text(byte[] header, int at, int length) {
        return new String(header, at, length, StandardCharsets.US_ASCII).split("\0", 2)[0];
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
