package io.dotkv.launcher;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies jars for {@code make dist}: without their compression, since gzip does better over many classes than over
 * each, and without the entries that the archive does not need.
 */
public final class ArchiveJars {
    private ArchiveJars() {}

    /** Takes the folder of the jars, the folder for the copies, and a pattern of the entries to leave out. */
    public static void main(String[] arguments) throws IOException {
        Pattern unused = Pattern.compile(arguments[2]);
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
            for (Path jar : jars) {
                copy(jar, Path.of(arguments[1]).resolve(jar.getFileName()), unused);
            }
        }
    }

    static void copy(Path jar, Path copy, Pattern unused) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (unused.matcher(entry.getName()).matches()) {
                    continue;
                }
                ZipEntry stored = new ZipEntry(entry);
                stored.setMethod(ZipEntry.STORED);
                stored.setCompressedSize(entry.getSize());
                out.putNextEntry(stored);
                try (InputStream content = in.getInputStream(entry)) {
                    content.transferTo(out);
                }
            }
        }
    }
}
