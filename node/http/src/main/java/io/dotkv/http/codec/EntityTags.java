package io.dotkv.http.codec;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Entity tags, which stand for contexts and versions. A shell swallows quotes easily, so they may be left out. */
public final class EntityTags {

    /** Stands for any value. */
    public static final String ANY = "*";

    private static final Pattern ONE = Pattern.compile("\\*|(?:W/)?\"([\\w-]+)\"|([\\w-]+)");

    private EntityTags() {}

    public static String of(Object text) {
        return "\"" + text + "\"";
    }

    /**
     * The one tag of a header without its quotes, or {@link #ANY}. A proxy that compresses marks a tag as weak; that is
     * ignored.
     */
    public static Optional<String> in(HttpHeaders headers, CharSequence name) {
        if (!headers.contains(name)) {
            return Optional.empty();
        }
        Matcher tag = ONE.matcher(String.join(",", headers.getAll(name)).strip());
        if (!tag.matches()) {
            throw Problem.invalid("The header " + name + " must be *, or the ETag of one earlier answer.");
        }
        return Optional.of(Objects.requireNonNullElse(tag.group(1), tag.group()));
    }
}
