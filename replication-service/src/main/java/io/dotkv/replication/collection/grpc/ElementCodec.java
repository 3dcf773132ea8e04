package io.dotkv.replication.collection.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Scores;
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
            double score = kind == Kind.SORTED_SET ? Scores.decode(bytes(triple.get(1))) : 0;
            elements.add(element(bytes(triple.get(0)), bytes(triple.get(2)), score));
        }
        return elements;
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

    private void write(Bytes bytes, Consumer<ByteString> asText, Consumer<ByteString> asRaw) throws FailureException {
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
