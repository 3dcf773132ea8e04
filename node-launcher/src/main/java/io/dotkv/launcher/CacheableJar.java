package io.dotkv.launcher;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/**
 * Copies the classes of picocli with stack maps, for {@code dotkv --make-class-cache}. They are compiled for Java 5,
 * and a class cache takes neither such classes nor those that name them.
 */
public final class CacheableJar {
    private static final ClassTransform WITH_STACK_MAPS = ClassTransform.transformingMethodBodies(
                    CodeTransform.ACCEPT_ALL)
            .andThen((copy, element) -> copy.with(
                    element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : element));

    private CacheableJar() {}

    /** Takes the file to write. */
    public static void main(String[] arguments) throws IOException, URISyntaxException {
        Path picocli = Path.of(CommandLine.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        ClassFile format = ClassFile.of(
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                ClassFile.ClassHierarchyResolverOption.of(
                        ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                                .cached()));
        try (ZipFile in = new ZipFile(picocli.toFile());
                ZipOutputStream out =
                        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(Path.of(arguments[0]))))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (entry.getName().matches("picocli/.*\\.class")) {
                    ZipEntry copy = new ZipEntry(entry.getName());
                    copy.setTimeLocal(entry.getTimeLocal());
                    out.putNextEntry(copy);
                    try (InputStream content = in.getInputStream(entry)) {
                        out.write(format.transformClass(format.parse(content.readAllBytes()), WITH_STACK_MAPS));
                    }
                }
            }
        }
    }
}
