package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.replication.v1.Contact;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.ExplainResponse;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.KeyReplica;
import io.dotkv.proto.replication.v1.KeyValue;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.Value;
import io.dotkv.proto.replication.v1.Vote;
import java.util.List;
import java.util.Optional;

/** Decodes the answers about plain values. */
final class KeyAnswers {
    private KeyAnswers() {}

    static <V> GetResult<V> get(GetResponse answer, Codec<V> codec) {
        return new GetResult<>(
                stored(answer.getValuesList(), codec),
                new Context(answer.getContext()),
                ContentMessages.types(answer.getTypesList()),
                List.copyOf(answer.getLeftOutList()),
                List.copyOf(answer.getAnsweredByList()));
    }

    static <V> PutResult<V> put(PutResponse answer, Codec<V> codec) {
        return new PutResult<>(
                new Context(answer.getContext()),
                answer.getReplaced(),
                List.copyOf(answer.getAcknowledgedByList()),
                List.copyOf(answer.getFallbacksList()),
                answer.getRequestId(),
                answer.getConditionFailed(),
                answer.hasCurrent() ? Optional.of(get(answer.getCurrent(), codec)) : Optional.empty());
    }

    static DeleteResult delete(DeleteResponse answer) {
        return new DeleteResult(
                new Context(answer.getContext()),
                answer.getReplaced(),
                List.copyOf(answer.getAcknowledgedByList()),
                List.copyOf(answer.getFallbacksList()),
                answer.getRequestId());
    }

    static ByteString key(Entry entry) {
        return entry.hasRawKey() ? entry.getRawKey() : entry.getKeyBytes();
    }

    static <K, V> KeyEntry<K, V> entry(Entry entry, KeySettings<K, V> settings) {
        return new KeyEntry<>(
                Messages.decode(settings.keys(), key(entry)),
                stored(entry.getValuesList(), settings.values()),
                new Context(entry.getContext()),
                ContentMessages.types(entry.getTypesList()),
                List.copyOf(entry.getLeftOutList()));
    }

    static <V> List<StoredValue<V>> stored(List<Value> values, Codec<V> codec) {
        return values.size() == 1
                ? List.of(stored(values.get(0), codec))
                : values.stream().map(value -> stored(value, codec)).toList();
    }

    private static <V> StoredValue<V> stored(Value value, Codec<V> codec) {
        return new StoredValue<>(
                Messages.decode(codec, value.hasRawValue() ? value.getRawValue() : value.getValueBytes()),
                Times.instant(value.getWrittenAt()),
                value.getDot(),
                value.hasExpiresAt() ? Optional.of(Times.instant(value.getExpiresAt())) : Optional.empty());
    }

    static <V> Explanation<V> explanation(ExplainResponse answer, Codec<V> codec) {
        return new Explanation<>(
                answer.getPartition(),
                answer.getReplicasList().stream().map(KeyAnswers::replica).toList(),
                answer.getValuesList().stream()
                        .map(value -> placement(value, codec))
                        .toList(),
                answer.getUnlistedValues(),
                ContentMessages.types(answer.getTypesList()),
                List.copyOf(answer.getFindingsList()));
    }

    private static Explanation.Replica replica(KeyReplica replica) {
        if (replica.getContact() != Contact.REACHED) {
            return new Explanation.Replica(replica.getNode(), Optional.empty(), Optional.of(replica.getTrouble()));
        }
        Explanation.State state = new Explanation.State(
                replica.getVote() != Vote.DOES_NOT_VOTE,
                replica.getPresence() != Presence.NOT_FOUND,
                replica.getValues(),
                replica.getValueBytes(),
                List.copyOf(replica.getDotsList()),
                replica.getParts());
        return new Explanation.Replica(replica.getNode(), Optional.of(state), Optional.empty());
    }

    private static <V> Explanation.Placement<V> placement(KeyValue value, Codec<V> codec) {
        return new Explanation.Placement<>(
                stored(value.getValue(), codec),
                value.getValueBytes(),
                value.getTakenBy(),
                List.copyOf(value.getOnList()),
                List.copyOf(value.getReplacedOnList()),
                List.copyOf(value.getMissingOnList()),
                List.copyOf(value.getConcurrentWithList()));
    }
}
