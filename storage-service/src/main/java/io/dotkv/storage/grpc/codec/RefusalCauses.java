package io.dotkv.storage.grpc.codec;

import io.dotkv.proto.storage.v1.Refusal;
import io.dotkv.proto.storage.v1.RefusalCause;
import io.dotkv.proto.storage.v1.RefusalReason;
import io.dotkv.storage.api.Refusal.Cause;
import java.util.List;

/**
 * Converts the cause of a refusal. Nodes of format 4 send none, so their cause is derived from their words. Those nodes
 * also look for the words of a full storage and of too many request ids, which therefore must stay in the details.
 */
final class RefusalCauses {
    private static final String PREFIX = "REFUSAL_CAUSE_";

    private static final List<Phrase> PHRASES = List.of(
            new Phrase(RefusalReason.OVERLOADED, "the storage is full", Cause.STORAGE_FULL),
            new Phrase(RefusalReason.OVERLOADED, "are known to run a release", Cause.PEER_NOT_UPGRADED),
            new Phrase(RefusalReason.OVERLOADED, "of the key are being counted", Cause.INDEX_BEING_COUNTED),
            new Phrase(RefusalReason.CONDITION_FAILED, "an earlier attempt was applied", Cause.ALREADY_APPLIED),
            new Phrase(RefusalReason.NOT_VOTING, "may lack elements", Cause.MAY_LACK_ELEMENTS),
            new Phrase(RefusalReason.CHANGE_IMPOSSIBLE, "request ids within 90 s", Cause.TOO_MANY_REQUEST_IDS));

    private record Phrase(RefusalReason reason, String words, Cause cause) {}

    private RefusalCauses() {}

    static RefusalCause encode(Cause cause) {
        return RefusalCause.valueOf(PREFIX + cause.name());
    }

    static Cause decode(Refusal refusal) {
        RefusalCause sent = refusal.getCause();
        if (sent == RefusalCause.REFUSAL_CAUSE_UNSPECIFIED) {
            return PHRASES.stream()
                    .filter(phrase -> phrase.reason == refusal.getReason()
                            && refusal.getDetail().contains(phrase.words))
                    .map(Phrase::cause)
                    .findFirst()
                    .orElse(Cause.NONE);
        }
        return sent == RefusalCause.UNRECOGNIZED
                ? Cause.NONE
                : Cause.valueOf(sent.name().substring(PREFIX.length()));
    }
}
