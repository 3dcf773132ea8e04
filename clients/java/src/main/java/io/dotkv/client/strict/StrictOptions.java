package io.dotkv.client.strict;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.strict.v1.Check;
import io.dotkv.proto.strict.v1.Condition;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.PutRequest;
import java.time.Duration;

/**
 * The condition and other options of a strict write, such as {@code ifAbsent().withTtl(ttl)}. An option that does not
 * fit its write is refused with an {@link IllegalArgumentException}. Immutable.
 */
public final class StrictOptions {
    /** No condition. */
    public static final StrictOptions DEFAULT = new StrictOptions(IncrementRequest.getDefaultInstance());

    /** An increment has every option. */
    private final IncrementRequest all;

    private StrictOptions(IncrementRequest all) {
        this.all = all;
    }

    /** Only if the key has no value. */
    public static StrictOptions ifAbsent() {
        return onlyIf(Condition.newBuilder().setAbsent(true));
    }

    /** Only if the key has a value. */
    public static StrictOptions ifFound() {
        return onlyIf(Condition.newBuilder().setAbsent(false));
    }

    /** Only if the key has this version. 0 means that it has no value. */
    public static StrictOptions ifVersion(long version) {
        return onlyIf(Condition.newBuilder().setVersion(version));
    }

    /** Only if the key has this text as its value. */
    public static StrictOptions ifValue(String value) {
        return ifValue(Bytes.of(value));
    }

    /** Only if the key has exactly these bytes as its value. */
    public static StrictOptions ifValue(Bytes value) {
        return onlyIf(Condition.newBuilder().setRawValue(Messages.of(value)));
    }

    private static StrictOptions onlyIf(Condition.Builder condition) {
        return new StrictOptions(
                IncrementRequest.newBuilder().setOnlyIf(condition).build());
    }

    /** The time to live: of a put, or of an increment that creates its key. Default: the key does not expire. */
    public StrictOptions withTtl(Duration ttl) {
        return new StrictOptions(all.toBuilder().setTtl(Times.message(ttl)).build());
    }

    /** The lowest sum that an increment may give. */
    public StrictOptions withMin(long min) {
        return new StrictOptions(all.toBuilder().setMin(min).build());
    }

    /** The highest sum that an increment may give. */
    public StrictOptions withMax(long max) {
        return new StrictOptions(all.toBuilder().setMax(max).build());
    }

    /**
     * Names the write, with up to 64 printable ASCII characters. A repetition within 60 s is applied once and gets the
     * first result. Default: a random id for each call.
     */
    public StrictOptions withRequestId(String id) {
        return new StrictOptions(all.toBuilder().setRequestId(id).build());
    }

    /** With a request id of its own, unless it has one. */
    StrictOptions named() {
        return all.getRequestId().isEmpty() ? withRequestId(Call.newRequestId()) : this;
    }

    PutRequest put(String key, Bytes value) {
        refuse(all.hasMin() || all.hasMax(), "a put has no bounds");
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKeyBytes(StrictRows.name(key))
                .setRawValue(Messages.of(value))
                .setRequestId(all.getRequestId());
        if (all.hasTtl()) {
            put.setTtl(all.getTtl());
        }
        return (all.hasOnlyIf() ? put.setOnlyIf(all.getOnlyIf()) : put).build();
    }

    DeleteRequest delete(String key) {
        refuse(all.hasMin() || all.hasMax() || all.hasTtl(), "a delete has no bounds and no time to live");
        DeleteRequest.Builder delete =
                DeleteRequest.newBuilder().setKeyBytes(StrictRows.name(key)).setRequestId(all.getRequestId());
        return (all.hasOnlyIf() ? delete.setOnlyIf(all.getOnlyIf()) : delete).build();
    }

    IncrementRequest increment(String key, long amount) {
        return all.toBuilder()
                .setKeyBytes(StrictRows.name(key))
                .setAmount(amount)
                .build();
    }

    Check check(String key) {
        refuse(all.toBuilder().clearOnlyIf().build().getSerializedSize() > 0, "a check has only a condition");
        Check.Builder check = Check.newBuilder().setKeyBytes(StrictRows.name(key));
        return (all.hasOnlyIf() ? check.setOnlyIf(all.getOnlyIf()) : check).build();
    }

    private static void refuse(boolean isWrong, String why) {
        if (isWrong) {
            throw new IllegalArgumentException(why);
        }
    }
}
