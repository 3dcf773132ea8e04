package io.dotkv.replication.grpc.codec;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import com.google.rpc.BadRequest.FieldViolation;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.replication.api.Consistency;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Collects the invalid fields of one request. One thread. */
public final class RequestCheck {
    private static final int ENOUGH_CHARS = 400;
    private static final int MAX_REQUEST_ID = 64;
    private static final Pattern DOT = Pattern.compile("(\\d{1,9})\\.(\\d{1,9}):(\\d{1,18})");
    private static final CharMatcher PRINTABLE = CharMatcher.inRange(' ', '~');

    private final String subject;
    private final boolean isWrite;
    private int toldChars;
    private @Nullable List<FieldViolation> violations;

    /** Of a request that writes nothing. */
    public RequestCheck(String subject) {
        this(subject, false);
    }

    public RequestCheck(String subject, boolean isWrite) {
        this.subject = subject;
        this.isWrite = isWrite;
    }

    /** Notes what is wrong with a field. The first of very many are enough, and fit into the trailer of a call. */
    public void wrong(String field, String description) {
        if (violations == null) {
            violations = new ArrayList<>();
        }
        if (toldChars > ENOUGH_CHARS) {
            return;
        }
        toldChars += field.length() + description.length();
        violations.add(FieldViolation.newBuilder()
                .setField(field)
                .setDescription(description)
                .build());
    }

    /** The key, which a request has as text or as bytes. */
    @Nullable
    public Key key(@Nullable ByteString text, @Nullable ByteString raw) {
        if (text != null) {
            return key("key", text);
        }
        if (raw != null) {
            return key("raw_key", raw);
        }
        wrong("key", "is missing: set key, or raw_key for bytes");
        return null;
    }

    private @Nullable Key key(String field, ByteString key) {
        if (key.isEmpty() || key.size() > Key.MAX_BYTES) {
            wrong(field, "has 1 to " + Key.MAX_BYTES + " bytes, not " + key.size());
            return null;
        }
        return new Key(unreserved(field, Bytes.wrap(key.toByteArray())));
    }

    /** A key or a prefix, which must not select internal rows. */
    Bytes unreserved(String field, Bytes bytes) {
        if (bytes.startsWith(Key.RESERVED)) {
            wrong(field, "begins with the bytes " + Key.RESERVED + ", which are reserved for internal rows");
        }
        return bytes;
    }

    /** A prefix or a bound of a scan. At most one of its two forms has bytes. */
    Bytes partOfKey(String field, ByteString text, ByteString raw) {
        ByteString given = raw.isEmpty() ? text : raw;
        if (given.size() > Key.MAX_BYTES) {
            wrong(field, "has " + given.size() + " bytes, and keys have no more than " + Key.MAX_BYTES);
            return Bytes.EMPTY;
        }
        return Bytes.wrap(given.toByteArray());
    }

    Consistency level(io.dotkv.proto.replication.v1.Consistency level) {
        Optional<Consistency> known = ConsistencyCodec.decode(level);
        if (known.isEmpty()) {
            wrong("consistency", "is none of ONE, TWO, QUORUM and ALL");
        }
        return known.orElse(Consistency.ALL);
    }

    void form(Form form) {
        if (form == Form.UNRECOGNIZED) {
            wrong("form", "is neither TEXT nor RAW");
        }
    }

    /** The dots that a client names. */
    Set<Dot> dots(List<String> texts) {
        Set<Dot> dots = new LinkedHashSet<>();
        for (String text : texts) {
            try {
                dots.add(dot(text));
            } catch (IllegalArgumentException e) {
                wrong("dots", "has dots as answers name them, such as 1.1:7");
                break;
            }
        }
        return dots;
    }

    private static Dot dot(String text) {
        Matcher parts = DOT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a dot: " + text);
        }
        return new Dot(
                new Actor(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))),
                Long.parseLong(parts.group(3)));
    }

    public void passed() throws FailureException {
        if (violations != null) {
            throw failure();
        }
    }

    /** With all that was noted. */
    FailureException failure() {
        return new FailureException(StatusTable.invalid(subject, violations == null ? List.of() : violations, isWrite));
    }

    public Key passed(@Nullable Key key) throws FailureException {
        passed();
        if (key == null) {
            throw new IllegalStateException("a request without a key has passed");
        }
        return key;
    }

    /** The name of a strict key, or of something else that is kept as one. */
    public Bytes name(String field, String name) {
        Bytes bytes = Bytes.utf8(name);
        if (bytes.isEmpty() || bytes.length() > KeySpace.MAX_KEY_BYTES) {
            wrong(field, "has 1 to " + KeySpace.MAX_KEY_BYTES + " bytes, not " + bytes.length());
        }
        return bytes;
    }

    /** An unsigned number up to a limit. */
    public int atMost(String field, int number, int limit) {
        if (Integer.compareUnsigned(number, limit) > 0) {
            wrong(field, "is " + Integer.toUnsignedString(number) + " and may be up to " + limit);
        }
        return number;
    }

    public String requestId(String given) {
        if (given.length() > MAX_REQUEST_ID || !PRINTABLE.matchesAllOf(given)) {
            wrong("request_id", "has 1 to " + MAX_REQUEST_ID + " printable ASCII characters (a UUID does well)");
        }
        return given;
    }

    public Bytes value(String field, ByteString value, int maxBytes) {
        if (value.size() > maxBytes) {
            wrong(field, "has " + value.size() + " bytes, which is over this server's limit of " + maxBytes);
            return Bytes.EMPTY;
        }
        return Bytes.wrap(value.toByteArray());
    }
}
