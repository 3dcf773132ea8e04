package io.dotkv.replication.grpc.codec;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the invalid fields of one request. It gives a stand-in for each, so that decoding can go on and the request
 * still names its keys. One thread. */
public final class RequestCheck {
    private static final int ENOUGH_CHARS = 400;
    private static final int MIN_ANSWER_BYTES = 64 << 10;
    private static final int MAX_REQUEST_ID = 64;
    private static final int USUAL_LISTED = 100;
    private static final int MOST_LISTED = 256;
    private static final Pattern DOT = Pattern.compile("(\\d{1,9})\\.(\\d{1,9}):(\\d{1,18})");
    private static final CharMatcher PRINTABLE = CharMatcher.inRange(' ', '~');

    private final String subject;
    private boolean lacksKey;
    private int toldChars;
    private @Nullable List<Failure.Violation> violations;

    public RequestCheck(String subject) {
        this.subject = subject;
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
        violations.add(new Failure.Violation(field, description));
    }

    /** The key, which a request has as text or as bytes. */
    public Key key(@Nullable ByteString text, @Nullable ByteString raw) {
        if (text != null) {
            return key("key", text);
        }
        if (raw != null) {
            return key("raw_key", raw);
        }
        wrong("key", "is missing: set key, or raw_key for bytes");
        return standIn(ByteString.EMPTY);
    }

    private Key key(String field, ByteString key) {
        if (key.isEmpty() || key.size() > Key.MAX_BYTES) {
            wrong(field, "has 1 to " + Key.MAX_BYTES + " bytes, not " + key.size());
            return standIn(key);
        }
        Key whole = new Key(Bytes.wrap(key.toByteArray()));
        if (whole.isInternal()) {
            reserved(field);
        }
        return whole;
    }

    private Key standIn(ByteString key) {
        lacksKey = key.isEmpty();
        return lacksKey ? Key.of("?") : new Key(first(Key.MAX_BYTES, key));
    }

    private static Bytes first(int maxBytes, ByteString bytes) {
        return bytes.size() > maxBytes
                ? Bytes.wrap(bytes.substring(0, maxBytes).toByteArray())
                : AlgebraCodec.decode(bytes);
    }

    /** A prefix, which must not select internal rows. */
    Bytes unreserved(String field, Bytes bytes) {
        if (DatabaseKeys.isInternalPrefix(bytes)) {
            reserved(field);
        }
        return bytes;
    }

    private void reserved(String field) {
        wrong(field, "begins with the bytes " + Key.RESERVED + ", which are reserved for internal rows");
    }

    /** A prefix or a bound of a scan. At most one of its two forms has bytes. */
    Bytes partOfKey(String field, ByteString text, ByteString raw) {
        ByteString given = raw.isEmpty() ? text : raw;
        if (given.size() > Key.MAX_BYTES) {
            wrong(field, "has " + given.size() + " bytes, and keys have no more than " + Key.MAX_BYTES);
        }
        return first(Key.MAX_BYTES, given);
    }

    public Consistency level(io.dotkv.proto.replication.v1.Consistency level) {
        Optional<Consistency> known = ConsistencyCodec.decode(level);
        if (known.isEmpty()) {
            wrong("consistency", "is none of ONE, TWO, QUORUM and ALL");
        }
        return known.orElse(Consistency.ALL);
    }

    /** The level of a get or a scan. */
    public Consistency readLevel(io.dotkv.proto.replication.v1.Consistency level) {
        if (level == io.dotkv.proto.replication.v1.Consistency.EACH_QUORUM) {
            wrong(
                    "consistency",
                    "is EACH_QUORUM, which is for writes; a read at LOCAL_QUORUM sees such a write in every region");
        }
        return level(level);
    }

    public void form(Form form) {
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

    /** How large an answer may be. */
    public int answerBytes(int given) {
        if (given != 0 && (given < MIN_ANSWER_BYTES || given > Portion.MOST_BYTES)) {
            wrong(
                    "max_answer_bytes",
                    "is " + Integer.toUnsignedString(given) + " and may be " + MIN_ANSWER_BYTES + " to "
                            + Portion.MOST_BYTES + ", or 0 for " + Portion.USUAL_BYTES);
        }
        return given == 0 ? Portion.USUAL_BYTES : given;
    }

    public boolean isValid() {
        return violations == null;
    }

    /**
     * The operation if all fields were valid. Otherwise one that names the same keys, and fails with all that was
     * noted.
     */
    public <R> Operation<R> passed(Operation<R> operation) {
        if (violations == null) {
            return operation;
        }
        String fields = violations.stream()
                .map(each -> each.field() + " " + each.description())
                .collect(Collectors.joining("; "));
        return new Operation.Invalid<>(
                new Failure(
                        Failure.Reason.INVALID_REQUEST,
                        subject + " was refused and nothing was done: " + fields + ". Correct the request.",
                        new Failure.Violations(violations)),
                lacksKey ? List.of(operation.access().getFirst().role().on(Bytes.EMPTY)) : operation.access());
    }

    /** The name of a strict key, or of something else that is kept as one. */
    public Bytes name(String field, String name) {
        Bytes bytes = Bytes.utf8(name);
        if (bytes.isEmpty() || bytes.length() > KeySpace.MAX_KEY_BYTES) {
            wrong(field, "has 1 to " + KeySpace.MAX_KEY_BYTES + " bytes, not " + bytes.length());
        }
        return bytes;
    }

    /** The fields that the requests for lists of locks and of consumer groups share. */
    public ListRequest listing(ByteString prefix, int pageSize, String pageToken, long deadlineNanos) {
        return new ListRequest(
                value("prefix", prefix, KeySpace.MAX_KEY_BYTES),
                pageToken,
                pageSize == 0 ? USUAL_LISTED : atMost("page_size", pageSize, MOST_LISTED),
                deadlineNanos);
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
        }
        return first(maxBytes, value);
    }
}
