package io.dotkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Repository;
import io.dotkv.launcher.node.SharedNode;
import java.io.ByteArrayOutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the Java of {@code docs/guide/java.md} for Java 17, and runs it in order against a node. A block that is no
 * whole program is the body of a method that has {@code db}. A comment after {@code System.out.println} is what it
 * prints.
 */
@Tag("integration")
@ExtendWith(SharedNode.class)
class JavaGuideTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)(<!-- compiled only -->\n)?```java\n(.*?)```");
    private static final Pattern PRINTED = Pattern.compile("System.out.println\\(.*; // (.*)");
    private static final String IMPORTS = Stream.of(
                    "java.nio.file java.time java.util java.util.concurrent io.dotkv.client".split(" ", -1),
                    "call data keys types collections strict locks feeds"
                            .replaceAll("\\w+", "io.dotkv.client.$0")
                            .split(" ", -1))
            .flatMap(Stream::of)
            .map("import %s.*;"::formatted)
            .collect(Collectors.joining());

    @Test
    void theProgramsPrintWhatTheGuideSays(@TempDir Path folder) throws Exception {
        String guide = Repository.text(Repository.ROOT.resolve("docs/guide/java.md"));
        Path source = Files.writeString(folder.resolve("Guide.java"), program(guide));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {
            "--release", "17", "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments))
                .as(errors.toString(StandardCharsets.UTF_8))
                .isZero();
        List<String> printed = new CopyOnWriteArrayList<>();
        try (var loader = new URLClassLoader(
                        new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
                DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            loader.loadClass("Guide").getMethod("run", DotKv.class, List.class).invoke(null, db, printed);
        }
        assertThat(printed)
                .isNotEmpty()
                .isEqualTo(PRINTED.matcher(guide)
                        .results()
                        .map(line -> line.group(1))
                        .toList());
    }

    private static String program(String guide) {
        StringBuilder steps = new StringBuilder();
        StringBuilder classes = new StringBuilder();
        for (var block : BLOCK.matcher(guide).results().toList()) {
            String code = block.group(2)
                    .replace("localhost:3001", SharedNode.endpoint().toString())
                    .replace("System.out.println(", "Guide.print(");
            if (code.contains("public class Hello")) {
                assertThat(code.lines()).hasSizeLessThanOrEqualTo(10);
                classes.append(code.replaceAll("import .*", "").replace("public class", "class"));
                steps.append("Hello.main(null);");
            } else if (!code.contains("@Test")) {
                steps.append("if (%s) {%n%s}".formatted(block.group(1) == null, code));
            }
        }
        return IMPORTS + """
                public class Guide {
                    static List<String> lines;
                    static void print(Object line) { lines.add(String.valueOf(line)); }
                    public static void run(DotKv db, List<String> printed) throws Exception {
                        lines = printed;
                """ + steps + "}}" + classes;
    }
}
