package io.dotkv.http.codec;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path and the query of a request. Paths are not normalized: slashes and dots are part of a key.
 *
 * @param path as it was sent; each character stands for one byte
 * @param query the decoded parameters, in order
 */
public record RequestTarget(String path, List<Map.Entry<String, String>> query) {

    private static final Pattern AUTHORITY = Pattern.compile("(?i)https?://[^/?]*");
    private static final int MAX_PARAMETERS = 200;

    /** The path of a target, which proxies send with the host before it. */
    public static String pathOf(String target) {
        Matcher absolute = target.startsWith("/") ? null : AUTHORITY.matcher(target);
        int query = target.indexOf('?');
        return target.substring(
                absolute != null && absolute.lookingAt() ? absolute.end() : 0, query < 0 ? target.length() : query);
    }

    /** @throws Problem if the query cannot be decoded */
    public static RequestTarget parse(String target) {
        int start = target.indexOf('?');
        List<Map.Entry<String, String>> query = new ArrayList<>(0);
        for (String parameter : start < 0
                ? List.<String>of()
                : Splitter.on('&').omitEmptyStrings().split(target.substring(start + 1))) {
            if (query.size() == MAX_PARAMETERS) {
                throw Problem.invalid("The query has more than " + MAX_PARAMETERS + " parameters.");
            }
            String[] parts = parameter.replace('+', ' ').split("=", 2);
            query.add(Map.entry(text(decode(parts[0])), parts.length == 1 ? "" : text(decode(parts[1]))));
        }
        return new RequestTarget(pathOf(target), query);
    }

    /** The bytes of the path behind a prefix. */
    public ByteString after(String prefix) {
        return decode(path.substring(prefix.length()));
    }

    private static ByteString decode(String encoded) {
        byte[] bytes = new byte[encoded.length()];
        int length = 0;
        int at = 0;
        while (at < encoded.length()) {
            char next = encoded.charAt(at++);
            if (next != '%') {
                bytes[length++] = (byte) next;
            } else if (at + 1 < encoded.length()
                    && HexFormat.isHexDigit(encoded.charAt(at))
                    && HexFormat.isHexDigit(encoded.charAt(at + 1))) {
                bytes[length++] = (byte) HexFormat.fromHexDigits(encoded, at, at + 2);
                at += 2;
            } else {
                throw Problem.invalid(
                        "A % in the URL is not followed by two hexadecimal digits. Write a percent sign as %25.");
            }
        }
        return UnsafeByteOperations.unsafeWrap(bytes, 0, length);
    }

    private static String text(ByteString bytes) {
        if (!bytes.isValidUtf8()) {
            throw Problem.invalid("A parameter is not UTF-8. Give bytes in base64, as rawKey or rawPrefix.");
        }
        return bytes.toStringUtf8();
    }
}
