package io.dotkv.net;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** Reads passwords, and puts them into the header {@code authorization}. No error shows a password. */
public final class Passwords {
    /** The user whose password it is. */
    public static final String USER = "default";

    private static final int MAX_BYTES = 512;
    private static final int MAX_COUNT = 8;

    private Passwords() {}

    /** The passwords of a file, one on each line, and at least one. */
    public static List<String> in(Path file) throws IOException {
        return in(PemReader.read(file), file.toString());
    }

    /** The same for a text. Empty lines and the spaces around a password do not count. */
    public static List<String> in(String text, String source) throws IOException {
        List<String> all =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        if (all.isEmpty()) {
            throw new IOException(source + " has no password");
        } else if (all.size() > MAX_COUNT
                || all.stream().anyMatch(each -> each.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES)) {
            throw new IOException(source + " may have " + MAX_COUNT + " passwords of " + MAX_BYTES + " bytes at most");
        }
        return all;
    }

    /** In the scheme {@code Basic}, which takes any characters. */
    public static String header(String password) {
        return "Basic " + Base64.getEncoder().encodeToString((USER + ":" + password).getBytes(StandardCharsets.UTF_8));
    }
}
