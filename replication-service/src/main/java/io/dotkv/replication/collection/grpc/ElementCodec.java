package io.dotkv.replication.collection.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.route.KeyText;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Writes the replies of commands as messages, in the form that a request asks for. */
record ElementCodec(Key key, Kind kind, Form form) {

    static long integer(Reply reply) {
        return ((Reply.Int) reply).value();
    }

    static Bytes bytes(Reply reply) {
        return ((Reply.Bulk) reply).bytes();
    }

    static List<Reply> items(Reply reply) {
        return ((Reply.Items) reply).items();
    }

    /** Of a reply that has a name, a rank and a value for each. */
    List<Element> elements(Reply triples) throws FailureException {
        List<Element> elements = new ArrayList<>();
        for (List<Reply> triple : Lists.partition(items(triples), 3)) {
            Bytes name = bytes(triple.get(0));
            Bytes rank = bytes(triple.get(1));
            Bytes value = bytes(triple.get(2));
            var stored = new io.dotkv.kernel.collections.Element(name, rank, value);
            if (kind == Kind.STREAM && !StreamRecords.isEntry(name)) {
                // Only a forged page token leads to other records.
                continue;
            }
            elements.add(
                    switch (kind) {
                        case STREAM -> entry((StreamRecord.Entry) StreamRecords.decode(stored));
                        case HASH -> expiring(element(name, value, 0), stored.expiresMillis());
                        default -> element(name, value, kind == Kind.SORTED_SET ? Scores.decode(rank) : 0);
                    });
        }
        return elements;
    }

    private static Element expiring(Element field, long millis) {
        return millis == 0
                ? field
                : field.toBuilder().setExpiresAt(AlgebraCodec.timestamp(millis)).build();
    }

    private Element entry(StreamRecord.Entry entry) throws FailureException {
        Element.Builder element = Element.newBuilder();
        var message = element.getEntryBuilder().setId(entry.id().toString());
        for (List<Bytes> pair : Lists.partition(entry.fields(), 2)) {
            var field = message.addFieldsBuilder();
            write(pair.getFirst(), field::setNameBytes, field::setRawName);
            write(pair.getLast(), field::setValueBytes, field::setRawValue);
        }
        return element.build();
    }

    /** With those of the parts that the kind has. */
    Element element(Bytes member, Bytes value, double score) throws FailureException {
        Element.Builder element = Element.newBuilder();
        if (kind != Kind.LIST) {
            write(member, element::setMemberBytes, element::setRawMember);
        }
        if (kind == Kind.HASH || kind == Kind.LIST) {
            write(value, element::setValueBytes, element::setRawValue);
        }
        if (kind == Kind.SORTED_SET) {
            element.setScore(score);
        }
        return element.build();
    }

    void write(Bytes bytes, Consumer<ByteString> asText, Consumer<ByteString> asRaw) throws FailureException {
        ByteString encoded = AlgebraCodec.encode(bytes);
        boolean isText = form != Form.RAW && encoded.isValidUtf8();
        if (form == Form.TEXT && !isText) {
            throw new FailureException(new Failure(
                    Failure.Reason.NOT_TEXT,
                    "An element of key " + KeyText.of(key)
                            + " was requested as text and is not UTF-8. Request the form RAW, or none."));
        }
        (isText ? asText : asRaw).accept(encoded);
    }
}
