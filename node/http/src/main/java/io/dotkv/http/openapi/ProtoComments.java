package io.dotkv.http.openapi;

import com.google.common.io.Resources;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The comments of the protos. Generated classes lack them, so they are read from the sources in the same jar. Those are
 * formatted by buf, with one declaration on a line. One thread.
 */
final class ProtoComments {

    private static final Pattern DECLARATION =
            Pattern.compile("(?:message|enum|service|rpc) (\\w+).*|.*?(\\w+) = \\d+.*");

    private final Set<String> files = new HashSet<>();
    private final Map<String, String> byName = new HashMap<>();

    /** Empty if it has none. */
    String of(GenericDescriptor described) {
        if (files.add(described.getFile().getName())) {
            read(described.getFile());
        }
        return byName.getOrDefault(described.getFullName(), "");
    }

    private void read(FileDescriptor file) {
        Deque<String> scopes = new ArrayDeque<>(List.of(file.getPackage()));
        StringBuilder comment = new StringBuilder();
        for (String line : source(file).lines().map(String::strip).toList()) {
            if (line.startsWith("//")) {
                comment.append(line, 2, line.length());
                continue;
            }
            Matcher declared = DECLARATION.matcher(line);
            String name = scopes.element();
            if (declared.matches()) {
                name += "." + Objects.requireNonNullElse(declared.group(1), declared.group(2));
                byName.put(name, comment.toString().strip());
            }
            if (line.endsWith("{")) {
                scopes.push(name);
            } else if (line.equals("}")) {
                scopes.pop();
            }
            comment.setLength(0);
        }
    }

    private static String source(FileDescriptor file) {
        try {
            return Resources.toString(
                    Resources.getResource(ProtoComments.class, "/" + file.getName()), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
