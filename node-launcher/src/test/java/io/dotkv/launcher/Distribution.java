package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The start script in the subfolder {@code dist} of a folder, with a jar that refers to the classes under test. */
public record Distribution(Path folder) {
    public static Distribution in(Path folder) throws IOException {
        Path source = Repository.ROOT.resolve("node-launcher/src/main/dist");
        Path home = folder.resolve("dist");
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(
                        Files.copy(file, home.resolve(source.relativize(file))),
                        PosixFilePermissions.fromString("rwx------"));
            }
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        String classes = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(classes.split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        Path jar = Files.createDirectory(home.resolve("lib")).resolve("dotkv.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return new Distribution(folder);
    }

    /** Starts lines of bash in the folder, with {@code dotkv} on the PATH. They write to the files out and err. */
    public Process start(String lines) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", lines)
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        Map<String, String> environment = shell.environment();
        environment.keySet().retainAll(Set.of("PATH"));
        environment.put("PATH", folder.resolve("dist/bin") + ":" + environment.get("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        return shell.start();
    }

    public Run run(String lines) throws IOException, InterruptedException {
        return ended(start(lines));
    }

    public Run ended(Process process) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(300, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Run(
                process.exitValue(),
                ByteString.copyFrom(Files.readAllBytes(folder.resolve("out"))),
                Files.readString(folder.resolve("err")));
    }

    /** Writes a program. */
    public Path script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
