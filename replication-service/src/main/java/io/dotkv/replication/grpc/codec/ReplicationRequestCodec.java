package io.dotkv.replication.grpc.codec;

import com.google.common.primitives.Booleans;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.ExplainRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.ScanRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Decodes requests. It checks every field, and reports all invalid ones at once. Any thread. */
public final class ReplicationRequestCodec {
    private static final int MAX_PAGE = 10_000;
    private static final int DEFAULT_PAGE = 1_000;

    private final int maxValueBytes;
    private final boolean isSloppy;
    private final LongSupplier wallMillis;
    private final Supplier<String> requestIds;

    /**
     * @param isSloppy whether writes are sloppy that do not say it
     * @param requestIds makes ids for writes that have none
     */
    public ReplicationRequestCodec(
            int maxValueBytes, boolean isSloppy, Supplier<String> requestIds, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.maxValueBytes = maxValueBytes;
        this.isSloppy = isSloppy;
        this.requestIds = requestIds;
    }

    public Operation<AppliedWrite> decode(PutRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The put");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        Bytes value = switch (request.getValueFormCase()) {
            case VALUE -> check.value("value", request.getValueBytes(), maxValueBytes);
            case RAW_VALUE -> check.value("raw_value", request.getRawValue(), maxValueBytes);
            case VALUEFORM_NOT_SET -> {
                check.wrong("value", "is missing: set value, or raw_value for bytes; to remove the key, delete it");
                yield Bytes.EMPTY;
            }
        };
        Consistency level = check.level(request.getConsistency());
        String requestId = requestId(request.getRequestId(), check);
        Mutation<ContextToken> put = new Mutation.Replace<>(
                Optional.of(value),
                context(request.getContext()),
                TimeCodec.expiry(
                        request.hasTtl() ? request.getTtl() : null,
                        request.hasExpiresAt() ? request.getExpiresAt() : null,
                        wallMillis,
                        check),
                expected(request, check));
        return check.passed(new Operation.Write(key, put, level, requestId, deadlineNanos)
                .sloppy(request.hasSloppy() ? request.getSloppy() : isSloppy)
                .retry(request.getRetry()));
    }

    private static Mutation.Expected expected(PutRequest request, RequestCheck check) {
        if (request.getIfAbsent() && request.getIfFound()) {
            check.wrong("if_absent", "cannot be set together with if_found");
        }
        if (request.getIfContext() && request.getContext().isEmpty()) {
            check.wrong("if_context", "needs the context of an earlier answer");
        }
        return new Mutation.Expected(request.getIfAbsent(), request.getIfFound(), request.getIfContext());
    }

    public Operation<AppliedWrite> decode(ExpireRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The change of expiry");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        Update renewal = Update.renewal(TimeCodec.expiry(
                request.hasTtl() ? request.getTtl() : null,
                request.hasExpiresAt() ? request.getExpiresAt() : null,
                wallMillis,
                check));
        Consistency level = check.level(request.getConsistency());
        return check.passed(
                new Operation.Write(key, new Mutation.Typed<>(renewal), level, requestIds.get(), deadlineNanos));
    }

    public Operation<AppliedWrite> decode(DeleteRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The delete");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        Consistency level = check.level(request.getConsistency());
        String requestId = requestId(request.getRequestId(), check);
        return check.passed(new Operation.Write(
                        key, Optional.empty(), context(request.getContext()), level, requestId, deadlineNanos)
                .sloppy(request.hasSloppy() ? request.getSloppy() : isSloppy)
                .retry(request.getRetry()));
    }

    public Operation<PlainValues> decode(GetRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The get");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        Consistency level = check.readLevel(request.getConsistency());
        check.form(request.getForm());
        Portion portion = new Portion(
                check.answerBytes(request.getMaxAnswerBytes()),
                check.dots(request.getDotsList()),
                request.getMaxAnswerBytes() != 0 || request.getDotsCount() > 0);
        return check.passed(new Operation.Read(
                key, level, context(request.getContext()), request.getMonotonic(), portion, deadlineNanos));
    }

    public Operation<KeyExplanation> decode(ExplainRequest request) {
        RequestCheck check = new RequestCheck("The explanation");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        check.form(request.getForm());
        return check.passed(new Operation.Explain(key));
    }

    public Operation<AppliedWrite> decode(UpdateRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The update");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        List<Step> steps = new ReplicationUpdateCodec(check, maxValueBytes).steps(request);
        long expiresMillis = TimeCodec.expiry(
                request.hasTtl() ? request.getTtl() : null,
                request.hasExpiresAt() ? request.getExpiresAt() : null,
                wallMillis,
                check);
        Consistency level = check.level(request.getConsistency());
        String requestId = requestId(request.getRequestId(), check);
        return check.passed(new Operation.Write(
                key,
                new Mutation.Typed<>(check.isValid() ? new Update(steps, expiresMillis) : Update.renewal(0)),
                level,
                requestId,
                deadlineNanos,
                request.hasSloppy() ? request.getSloppy() : isSloppy,
                request.getRetry()));
    }

    public Operation<KeyContent> decode(ReadRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The read");
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        Consistency level = check.readLevel(request.getConsistency());
        Portion portion = new Portion(check.answerBytes(request.getMaxAnswerBytes()), Set.of());
        return check.passed(new Operation.ReadContent(
                new Operation.Read(key, level, Optional.empty(), false, portion, deadlineNanos),
                Optional.of(request.getPageToken()).filter(token -> request.getPaged() || !token.isEmpty()),
                request.getNameLargeString()));
    }

    public Operation<ScanPage> decode(ScanRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The scan");
        Bytes prefix =
                check.unreserved("prefix", check.partOfKey("prefix", request.getPrefixBytes(), request.getRawPrefix()));
        ScanRange range = range(request, check);
        if (Booleans.countTrue(request.getWithContent(), request.getKeysOnly(), request.getCountOnly()) > 1) {
            check.wrong(
                    request.getCountOnly() ? "count_only" : "keys_only",
                    "conflicts with another field: set only one of with_content, keys_only and count_only");
        }
        if (Integer.compareUnsigned(request.getPageSize(), MAX_PAGE) > 0) {
            check.wrong(
                    "page_size",
                    "is " + Integer.toUnsignedString(request.getPageSize()) + " and may be up to " + MAX_PAGE);
        }
        Consistency level = check.readLevel(request.getConsistency());
        check.form(request.getForm());
        // A client that knows one of these fields also knows left_out.
        boolean mayOmit = request.getMaxAnswerBytes() != 0 || request.getWithContent() || !range.equals(ScanRange.ALL);
        Portion portion = new Portion(check.answerBytes(request.getMaxAnswerBytes()), Set.of(), mayOmit);

        String page = request.getPageToken();
        return check.passed(new Operation.Scan(
                prefix,
                page.isEmpty() ? Optional.empty() : Optional.of(new PageToken(page)),
                request.getPageSize() == 0 ? DEFAULT_PAGE : request.getPageSize(),
                level,
                portion,
                request.getWithContent(),
                deadlineNanos,
                range,
                request.getKeysOnly() || request.getCountOnly(),
                null));
    }

    private static ScanRange range(ScanRequest request, RequestCheck check) {
        Bytes start = check.partOfKey("start", request.getStartBytes(), request.getRawStart());
        Bytes end = check.partOfKey("end", request.getEndBytes(), request.getRawEnd());
        if (!end.isEmpty() && start.compareTo(end) > 0) {
            check.wrong("start", "is above end: start is the lower bound, also in a reverse scan");
        }
        return new ScanRange(start, end, request.getReverse());
    }

    /** The get as a part of a batch. Clients that know batches also know left_out. */
    public static GetRequest allowingParts(GetRequest get) {
        return get.getMaxAnswerBytes() == 0
                ? get.toBuilder().setMaxAnswerBytes(Portion.USUAL_BYTES).build()
                : get;
    }

    private static Optional<ContextToken> context(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(new ContextToken(text));
    }

    private String requestId(String given, RequestCheck check) {
        return given.isEmpty() ? requestIds.get() : check.requestId(given);
    }
}
