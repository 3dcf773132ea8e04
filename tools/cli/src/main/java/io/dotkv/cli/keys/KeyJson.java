package io.dotkv.cli.keys;

import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.DeleteResult;
import io.dotkv.client.keys.Explanation;
import io.dotkv.client.keys.KeyEntry;
import io.dotkv.client.keys.PutResult;
import io.dotkv.client.keys.Siblings;
import io.dotkv.client.keys.StoredValue;
import io.dotkv.client.types.ReadResult;
import io.dotkv.client.types.UpdateResult;
import java.util.List;
import java.util.Optional;

/** The answers about keys as JSON, with the names and in the order that their fields have in the API. */
final class KeyJson {
    private KeyJson() {}

    static Fields get(Siblings<Bytes> key, List<String> answeredBy) {
        return new Fields()
                .with("presence", presence(key.isFound()))
                .with("values", values(key))
                .with("context", key.context())
                .with("answeredBy", answeredBy)
                .with("types", TypeNames.of(key.types()))
                .with("leftOut", key.leftOut());
    }

    static Fields entry(KeyEntry<Bytes, Bytes> entry) {
        return key(entry.key())
                .with("values", values(entry))
                .with("context", entry.context())
                .with("types", TypeNames.of(entry.types()))
                .with("leftOut", entry.leftOut());
    }

    static Fields key(Bytes key) {
        return new Fields().bytes("key", "rawKey", key);
    }

    static Fields put(PutResult<Bytes> put) {
        return new Fields()
                .with("context", put.context())
                .with("replaced", put.conditionFailed() ? Optional.empty() : Optional.of(put.replaced()))
                .with("acknowledgedBy", put.acknowledgedBy())
                .with("requestId", put.requestId())
                .with("fallbacks", put.fallbacks())
                .with("conditionFailed", put.conditionFailed())
                .with("current", put.current().map(current -> get(current, current.answeredBy())));
    }

    static Fields delete(DeleteResult delete) {
        return new Fields()
                .with("context", delete.context())
                .with("replaced", delete.replaced())
                .with("acknowledgedBy", delete.acknowledgedBy())
                .with("requestId", delete.requestId())
                .with("fallbacks", delete.fallbacks());
    }

    static Fields update(UpdateResult update) {
        return new Fields()
                .with("acknowledgedBy", update.acknowledgedBy())
                .with("requestId", update.requestId())
                .with("fallbacks", update.fallbacks());
    }

    static Fields read(ReadResult<Bytes> read) {
        return new Fields()
                .with("presence", presence(!read.content().isEmpty()))
                .with("content", ContentJson.of(read.content()))
                .with("answeredBy", read.answeredBy());
    }

    static Fields explanation(Explanation<Bytes> key) {
        return new Fields()
                .with("partition", key.partition())
                .with("replicas", key.replicas().stream().map(KeyJson::replica).toList())
                .with("values", key.values().stream().map(KeyJson::placement).toList())
                .with("findings", key.findings())
                .with("unlistedValues", key.unlistedValues())
                .with("types", TypeNames.of(key.types()));
    }

    private static Fields replica(Explanation.Replica replica) {
        Optional<Explanation.State> state = replica.state();
        return new Fields()
                .with("node", replica.node())
                .with("contact", state.isPresent() ? "REACHED" : "NOT_REACHED")
                .with(
                        "vote",
                        state.map(its -> its.votes() ? "VOTES" : "DOES_NOT_VOTE")
                                .orElse("VOTE_UNSPECIFIED"))
                .with("presence", state.map(its -> presence(its.isFound())).orElse("PRESENCE_UNSPECIFIED"))
                .with("dots", state.map(Explanation.State::dots).orElse(List.of()))
                .with("valueBytes", state.map(Explanation.State::valueBytes))
                .with("trouble", replica.trouble().orElse(""))
                .with("values", state.map(Explanation.State::values))
                .with("parts", state.map(Explanation.State::parts));
    }

    private static Fields placement(Explanation.Placement<Bytes> value) {
        return new Fields()
                .with("value", value(value.stored()))
                .with("valueBytes", value.valueBytes())
                .with("takenBy", value.takenBy())
                .with("on", value.on())
                .with("replacedOn", value.replacedOn())
                .with("missingOn", value.missingOn())
                .with("concurrentWith", value.concurrentWith());
    }

    private static List<Fields> values(Siblings<Bytes> key) {
        return key.stored().stream().map(KeyJson::value).toList();
    }

    private static Fields value(StoredValue<Bytes> value) {
        return new Fields()
                .bytes("value", "rawValue", value.value())
                .with("writtenAt", value.writtenAt())
                .with("dot", value.dot())
                .with("expiresAt", value.expiresAt());
    }

    private static String presence(boolean isFound) {
        return isFound ? "FOUND" : "NOT_FOUND";
    }
}
