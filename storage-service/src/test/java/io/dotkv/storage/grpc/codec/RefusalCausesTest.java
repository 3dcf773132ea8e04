package io.dotkv.storage.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Refusal.Cause;
import io.dotkv.storage.api.Refusal.Reason;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.Group;
import org.junit.jupiter.api.Test;

class RefusalCausesTest {
    @Test
    void everyCauseCrossesTheWireWhateverTheWordsAre() {
        for (Cause cause : Cause.values()) {
            Refusal refusal = new Refusal(Reason.OVERLOADED, 7, Room.FULL, cause);
            assertThat(StorageAnswerCodec.decode(StorageAnswerCodec.encode(refusal)))
                    .isEqualTo(refusal);
        }
    }

    @Test
    void theCauseOfAnOlderPeerIsDerivedFromItsReasonAndWords() {
        assertThat(received(Reason.OVERLOADED, "node n1: " + Room.FULL + ": delete keys", 0))
                .isEqualTo(Cause.STORAGE_FULL);
        assertThat(received(Reason.CHANGE_IMPOSSIBLE, Group.TOO_MANY_IDS, 0)).isEqualTo(Cause.TOO_MANY_REQUEST_IDS);
        assertThat(received(
                        Reason.CONDITION_FAILED,
                        "node n1: an earlier attempt was applied, and its reply is not known here",
                        0))
                .isEqualTo(Cause.ALREADY_APPLIED);
        assertThat(received(Reason.CONDITION_FAILED, "its condition does not hold", 0))
                .isEqualTo(Cause.NONE);
        assertThat(received(Reason.DAMAGED, "the row of the key '" + Room.FULL + "'", 0))
                .isEqualTo(Cause.NONE);
    }

    @Test
    void aCauseThatOnlyANewerPeerHasIsNone() {
        assertThat(received(Reason.OVERLOADED, Room.FULL, 99)).isEqualTo(Cause.NONE);
    }

    private static Cause received(Reason reason, String detail, int causeNumber) {
        return StorageAnswerCodec.decode(StorageAnswerCodec.encode(new Refusal(reason, 0, detail)).toBuilder()
                        .setCauseValue(causeNumber)
                        .build())
                .cause();
    }
}
