package io.dotkv.telemetry.live;

import com.google.common.base.Splitter;
import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/** Finds the loggers of a package or class below {@code io.dotkv}, also by the name that it has in a release. */
final class LoggerNames {
    static final String OWN = "io.dotkv";

    private LoggerNames() {}

    /** The full names; none if the name is unknown. */
    static List<String> of(String name) {
        try (InputStream table = LoggerNames.class.getResourceAsStream("aliases.properties")) {
            Properties aliases = new Properties();
            aliases.load(table);
            if (aliases.containsKey(name)) {
                return Splitter.on(' ')
                        .splitToStream(aliases.getProperty(name))
                        .map(alias -> OWN + "." + alias)
                        .toList();
            }
            return exists(name) || exists(name + ".package-info") ? List.of(OWN + "." + name) : movedClass(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean exists(String name) {
        return LoggerNames.class.getResource("/" + (OWN + "." + name).replace('.', '/') + ".class") != null;
    }

    /** A simple name is at most one class of the node, and one of the client. */
    private static List<String> movedClass(String name) throws IOException {
        return ClassPath.from(LoggerNames.class.getClassLoader()).getTopLevelClassesRecursive(OWN).stream()
                .filter(type -> name.endsWith("." + type.getSimpleName()))
                .map(ClassPath.ClassInfo::getName)
                .toList();
    }
}
