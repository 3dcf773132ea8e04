package io.dotkv.replication.grpc.codec;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.proto.replication.v1.Contact;
import io.dotkv.proto.replication.v1.ExplainResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.KeyReplica;
import io.dotkv.proto.replication.v1.KeyValue;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.Vote;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.KeyExplanation.Copy;
import io.dotkv.replication.api.KeyExplanation.Placed;
import io.dotkv.wire.ContentCodec;
import java.util.List;

/** Encodes explanations of keys. Any thread. */
public final class ExplainCodec {
    private ExplainCodec() {}

    public static ExplainResponse encode(Key key, KeyExplanation explained, Form form) throws FailureException {
        ExplainResponse.Builder response = ExplainResponse.newBuilder()
                .setPartition(explained.partition().number())
                .setUnlistedValues(explained.unlisted())
                .addAllFindings(explained.findings());
        explained.types().forEach(type -> response.addTypes(ContentCodec.encode(type)));
        explained.copies().forEach(copy -> response.addReplicas(replica(copy)));
        for (Placed value : explained.values()) {
            response.addValues(value(key, value, form));
        }
        return response.build();
    }

    private static KeyReplica replica(Copy copy) {
        KeyReplica.Builder replica = KeyReplica.newBuilder().setNode(copy.node().name());
        return switch (copy) {
            case KeyExplanation.Unknown unknown ->
                replica.setContact(Contact.NOT_REACHED)
                        .setTrouble(unknown.trouble())
                        .build();
            case KeyExplanation.Held held ->
                replica.setContact(Contact.REACHED)
                        .setVote(held.isVoting() ? Vote.VOTES : Vote.DOES_NOT_VOTE)
                        .setPresence(held.valueCount() + held.parts() == 0 ? Presence.NOT_FOUND : Presence.FOUND)
                        .addAllDots(dots(held.values().stream().map(Leaf::dot).toList()))
                        .setValues(held.valueCount())
                        .setValueBytes(held.valueBytes())
                        .setParts(held.parts())
                        .build();
        };
    }

    private static KeyValue value(Key key, Placed value, Form form) throws FailureException {
        return KeyValue.newBuilder()
                .setValue(ReplicationAnswerCodec.value(key, value.leaf(), form))
                .setValueBytes(value.leaf().payload().length())
                .setTakenBy(value.takenBy())
                .addAllOn(ReplicationAnswerCodec.names(value.on()))
                .addAllReplacedOn(ReplicationAnswerCodec.names(value.replacedOn()))
                .addAllMissingOn(ReplicationAnswerCodec.names(value.missingOn()))
                .addAllConcurrentWith(dots(value.concurrentWith()))
                .build();
    }

    private static List<String> dots(List<Dot> dots) {
        return dots.stream().map(Dot::toString).toList();
    }
}
