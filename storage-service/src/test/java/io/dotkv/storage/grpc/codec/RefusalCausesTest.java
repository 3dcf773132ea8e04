package io.dotkv.storage.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Refusal.Cause;
import io.dotkv.storage.api.Refusal.Reason;
import io.dotkv.storage.api.engine.Room;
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
