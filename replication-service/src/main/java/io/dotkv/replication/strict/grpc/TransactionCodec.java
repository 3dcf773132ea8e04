package io.dotkv.replication.strict.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.Condition;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.Operation;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the operations of one request into a transaction, checks them, and encodes the parts of its result. */
public final class TransactionCodec {
    private static final int MAX_OPERATIONS = 128;

    private final RequestCheck check = new RequestCheck("The strict write");
    private final int maxValueBytes;
    private final Set<Bytes> keys = new LinkedHashSet<>();
    private final List<Transaction.Condition> conditions = new ArrayList<>();
    private final List<Transaction.Change> changes = new ArrayList<>();

    TransactionCodec(int maxValueBytes) {
        this.maxValueBytes = maxValueBytes;
    }

    TransactionCodec add(PutRequest request) {
        Bytes key = key(request.getKey(), request.hasOnlyIf(), request.getOnlyIf());
        if (!request.hasValue() && !request.hasRawValue()) {
            check.wrong("value", "is missing: set value, or raw_value for bytes");
        }
        Bytes value = check.value(
                "value", request.hasValue() ? request.getValueBytes() : request.getRawValue(), maxValueBytes);
        changes.add(new Transaction.Put(key, value, ttl(request.hasTtl(), request.getTtl())));
        return this;
    }

    TransactionCodec add(DeleteRequest request) {
        changes.add(new Transaction.Delete(key(request.getKey(), request.hasOnlyIf(), request.getOnlyIf())));
        return this;
    }

    TransactionCodec add(IncrementRequest request) {
        if (request.hasMin() && request.hasMax() && request.getMin() > request.getMax()) {
            check.wrong("min", "is above max");
        }
        changes.add(new Transaction.Increment(
                key(request.getKey(), request.hasOnlyIf(), request.getOnlyIf()),
                request.hasAmount() ? request.getAmount() : 1,
                request.hasMin() ? request.getMin() : Long.MIN_VALUE,
                request.hasMax() ? request.getMax() : Long.MAX_VALUE,
                ttl(request.hasTtl(), request.getTtl())));
        return this;
    }

    TransactionCodec add(ExpireRequest request) {
        Bytes key = key(
                request.getKey(), true, Condition.newBuilder().setAbsent(false).build());
        changes.add(new Transaction.Expire(key, ttl(request.hasTtl(), request.getTtl())));
        return this;
    }

    TransactionCodec add(BatchRequest request) {
        if (request.getOperationsCount() < 1 || request.getOperationsCount() > MAX_OPERATIONS) {
            check.wrong(
                    "operations", "has 1 to " + MAX_OPERATIONS + " operations, not " + request.getOperationsCount());
        } else if (request.getSerializedSize() > 2 * Group.MAX_BYTES) {
            check.wrong("operations", "has more than " + 2 * Group.MAX_BYTES + " bytes");
        } else {
            request.getOperationsList().forEach(this::add);
        }
        return this;
    }

    private void add(Operation operation) {
        if (!(operation.getPut().getRequestId()
                        + operation.getDelete().getRequestId()
                        + operation.getIncrement().getRequestId()
                        + operation.getExpire().getRequestId())
                .isEmpty()) {
            check.wrong("operations", "has a request_id: set that of the batch");
        }
        switch (operation.getKindCase()) {
            case CHECK ->
                key(
                        operation.getCheck().getKey(),
                        operation.getCheck().hasOnlyIf(),
                        operation.getCheck().getOnlyIf());
            case PUT -> add(operation.getPut());
            case DELETE -> add(operation.getDelete());
            case INCREMENT -> add(operation.getIncrement());
            case EXPIRE -> add(operation.getExpire());
            case KIND_NOT_SET -> check.wrong("operations", "has an empty operation");
        }
    }

    private Bytes key(String text, boolean hasCondition, Condition condition) {
        Bytes key = check.name("key", text);
        keys.add(key);
        if (hasCondition) {
            switch (condition.getKindCase()) {
                case VERSION -> conditions.add(new Transaction.HasVersion(key, condition.getVersion()));
                case VALUE ->
                    conditions.add(new Transaction.HasValue(
                            key, check.value("only_if", condition.getValueBytes(), maxValueBytes)));
                case RAW_VALUE ->
                    conditions.add(new Transaction.HasValue(
                            key, check.value("only_if", condition.getRawValue(), maxValueBytes)));
                case ABSENT ->
                    conditions.add(
                            condition.getAbsent() ? new Transaction.HasVersion(key, 0) : new Transaction.Exists(key));
                case KIND_NOT_SET -> check.wrong("only_if", "is empty: set version, value, raw_value or absent");
            }
        }
        return key;
    }

    private long ttl(boolean isSet, com.google.protobuf.Duration ttl) {
        return isSet ? TimeCodec.millis("ttl", ttl, check) : 0;
    }

    /** @param showsCurrent whether the client is to see the keys unless the changes are applied */
    io.dotkv.replication.api.Operation<StrictOperation.Verdict> operation(
            boolean showsCurrent, String requestId, long deadlineNanos) {
        StrictOperation.Transact transact = new StrictOperation.Transact(
                new Transaction(conditions, changes),
                showsCurrent ? List.copyOf(keys) : List.of(),
                check.requestId(requestId),
                deadlineNanos);
        if (keys.size() > 1 && transact.groups().size() > 1) {
            check.wrong(
                    "operations", "has keys of several groups: give all keys the same tag, as in {acct}a and {acct}b");
        }
        return check.passed(transact);
    }

    static Result result(StrictOperation.Verdict verdict) {
        return switch (verdict.status()) {
            case APPLIED -> Result.APPLIED;
            case CONDITION_FAILED -> Result.CONDITION_FAILED;
            case OUT_OF_BOUNDS -> Result.OUT_OF_BOUNDS;
            case NOT_A_NUMBER, GROUP_FULL -> throw new IllegalArgumentException("a failure is no verdict");
        };
    }

    static List<Entry> current(StrictOperation.Verdict verdict) {
        return Lists.transform(verdict.current(), TransactionCodec::entry);
    }

    /** A key as a message, also if it has no value. */
    static Entry entry(StrictOperation.Entry entry) {
        return entry.value()
                .map(value -> entry(entry.key(), value))
                .orElseGet(() -> Entry.newBuilder()
                        .setKeyBytes(AlgebraCodec.encode(entry.key()))
                        .setVersion(0)
                        .build());
    }

    public static Entry entry(Bytes key, Group.Entry entry) {
        ByteString name = AlgebraCodec.encode(key);
        Entry.Builder message = name.isValidUtf8()
                ? Entry.newBuilder().setKeyBytes(name)
                : Entry.newBuilder().setKey(name.toStringUtf8()).setRawKey(name);
        ByteString value = AlgebraCodec.encode(entry.value());
        (value.isValidUtf8() ? message.setValueBytes(value) : message.setRawValue(value)).setVersion(entry.version());
        if (entry.ttlMillis() != 0) {
            message.setTtl(AlgebraCodec.duration(entry.ttlMillis()));
        }
        return message.build();
    }
}
