package io.dotkv.launcher;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies jars for {@code make dist}: without their compression, since gzip does better over many classes than over
 * each, and without the builds of a native library for other platforms.
 */
public final class ArchiveJars {
    private static final Pattern BUILD = Pattern.compile("(lib)?(rocksdbjni|luajit)[^/]*\\.(so|dll|dylib|jnilib)");

    private ArchiveJars() {}

    /** Takes the folder of the jars, the folder for the copies, and the names of the builds that stay. */
    public static void main(String[] arguments) throws IOException {
        List<String> kept = List.of(arguments).subList(2, arguments.length);
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
            for (Path jar : jars) {
                copy(jar, Path.of(arguments[1]).resolve(jar.getFileName()), kept);
            }
        }
    }

    static void copy(Path jar, Path copy, List<String> kept) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (BUILD.matcher(entry.getName()).matches() && !kept.contains(entry.getName())) {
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
