package io.dotkv.replication.grpc.codec;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.ExpireResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.proto.replication.v1.Value;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.route.KeyText;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.ContentCodec;
import java.util.List;
import java.util.Optional;

/** Encodes answers. Any thread. */
public final class ReplicationAnswerCodec {
    /** What a pipeline puts around an answer. */
    private static final int PIPELINE_FRAME_BYTES = 64;

    private ReplicationAnswerCodec() {}

    /** The answer to a read, unless it is larger than the client takes. */
    public static ReadResponse read(Operation.Read read, KeyContent answered) throws FailureException {
        ReadResponse.Builder page = ReadResponse.newBuilder();
        answered.next().ifPresent(page::setNextPageToken);
        if (answered.expiresMillis() != 0) {
            page.setExpiresAt(AlgebraCodec.timestamp(answered.expiresMillis()));
        }
        ReadResponse response = page.setPresence(answered.content().isEmpty() ? Presence.NOT_FOUND : Presence.FOUND)
                .setContent(ContentCodec.encode(answered.content()))
                .addAllAnsweredBy(names(answered.answeredBy()))
                .build();
        int bytes = response.getSerializedSize();
        if (bytes <= read.portion().bytes() - PIPELINE_FRAME_BYTES) {
            return response;
        }
        throw new FailureException(new Failure(
                Failure.Reason.ANSWER_TOO_LARGE,
                "The read of key " + KeyText.of(read.key()) + " was not answered: the answer has " + bytes
                        + " bytes, and the client takes " + read.portion().bytes()
                        + ". Allow the client larger messages, and say so in max_answer_bytes, up to "
                        + Portion.MOST_BYTES + "; Get gives the plain values in parts."));
    }

    public static ExpireResponse expire(AppliedWrite applied) {
        return ExpireResponse.newBuilder()
                .addAllAcknowledgedBy(names(applied.acknowledgedBy()))
                .build();
    }

    /** A put whose condition does not hold has a response too. */
    public static Result<PutResponse> put(Operation<AppliedWrite> put, Result<AppliedWrite> result)
            throws FailureException {
        if (!(result instanceof Result.NotApplied<AppliedWrite>(Failure failure)
                && failure.detail() instanceof Failure.Current(Optional<PlainValues> current))) {
            return result.map(applied -> put(put.requestId(), applied));
        }
        PutResponse.Builder response = PutResponse.newBuilder().setConditionFailed(true);
        if (current.isPresent()) {
            response.setCurrent(get(((Operation.Write) put).key(), current.get(), Form.FORM_UNSPECIFIED));
        }
        return new Result.Done<>(response.build());
    }

    private static PutResponse put(String requestId, AppliedWrite applied) {
        return PutResponse.newBuilder()
                .setContext(applied.context().text())
                .setReplaced(applied.replaced())
                .setRequestId(requestId)
                .addAllAcknowledgedBy(names(applied.acknowledgedBy()))
                .addAllFallbacks(names(applied.fallbacks()))
                .build();
    }

    public static UpdateResponse update(String requestId, AppliedWrite applied) {
        return UpdateResponse.newBuilder()
                .setRequestId(requestId)
                .addAllAcknowledgedBy(names(applied.acknowledgedBy()))
                .addAllFallbacks(names(applied.fallbacks()))
                .build();
    }

    public static DeleteResponse delete(String requestId, AppliedWrite applied) {
        return DeleteResponse.newBuilder()
                .setContext(applied.context().text())
                .setReplaced(applied.replaced())
                .setRequestId(requestId)
                .addAllAcknowledgedBy(names(applied.acknowledgedBy()))
                .addAllFallbacks(names(applied.fallbacks()))
                .build();
    }

    public static GetResponse get(Key key, PlainValues answered, Form form) throws FailureException {
        GetResponse.Builder response = GetResponse.newBuilder()
                .setPresence(answered.values().isEmpty() ? Presence.NOT_FOUND : Presence.FOUND)
                .setContext(answered.context().text())
                .addAllTypes(Lists.transform(answered.types(), ContentCodec::encode))
                .addAllAnsweredBy(names(answered.answeredBy()))
                .addAllLeftOut(Lists.transform(answered.leftOut(), Dot::toString));
        for (Leaf leaf : answered.values()) {
            response.addValues(value(key, leaf, form));
        }
        return response.build();
    }

    public static ScanResponse scan(ScanPage scanned, ScanRequest request) throws FailureException {
        ScanResponse.Builder response = ScanResponse.newBuilder();
        scanned.next().ifPresent(token -> response.setNextPageToken(token.text()));
        if (request.getCountOnly()) {
            return response.setCount(scanned.entries().size()).build();
        }
        Form form = request.getForm();
        for (ScanPage.Entry each : scanned.entries()) {
            Entry.Builder entry = Entry.newBuilder();
            ByteString key = AlgebraCodec.encode(each.key().bytes());
            if (isText(key, form)) {
                entry.setKeyBytes(text(key, each.key(), "name"));
            } else {
                entry.setRawKey(key);
            }
            if (!request.getKeysOnly()) {
                entry.setContext(each.context().text())
                        .addAllTypes(Lists.transform(each.types(), ContentCodec::encode))
                        .addAllLarge(Lists.transform(each.large(), ContentCodec::encode))
                        .addAllLeftOut(Lists.transform(each.leftOut(), Dot::toString));
                for (Leaf leaf : each.values()) {
                    entry.addValues(value(each.key(), leaf, form));
                }
                each.content().ifPresent(content -> entry.setContent(ContentCodec.encode(content)));
            }
            response.addEntries(entry);
        }
        return response.build();
    }

    /** The names of nodes, as a view. */
    static List<String> names(List<NodeId> nodes) {
        return Lists.transform(nodes, NodeId::name);
    }

    static Value value(Key key, Leaf leaf, Form form) throws FailureException {

        Value.Builder value = Value.newBuilder()
                .setDot(leaf.dot().toString())
                .setWrittenAt(AlgebraCodec.timestamp(leaf.time().millis()));
        if (leaf.expiresMillis() != 0) {
            value.setExpiresAt(AlgebraCodec.timestamp(leaf.expiresMillis()));
        }
        ByteString payload = AlgebraCodec.encode(leaf.payload());
        if (isText(payload, form)) {
            value.setValueBytes(text(payload, key, "value"));
        } else {
            value.setRawValue(payload);
        }
        return value.build();
    }

    private static boolean isText(ByteString bytes, Form form) {
        return switch (form) {
            case RAW -> false;
            case TEXT -> true;
            case FORM_UNSPECIFIED, UNRECOGNIZED -> bytes.isValidUtf8();
        };
    }

    private static ByteString text(ByteString bytes, Key key, String what) throws FailureException {
        if (!bytes.isValidUtf8()) {
            throw new FailureException(new Failure(
                    Failure.Reason.NOT_TEXT,
                    "The " + what + " of key " + KeyText.of(key)
                            + " was requested as text and is not UTF-8. Request the form RAW, or none."));
        }
        return bytes;
    }
}
