package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Full answers to another region. The sender keeps no log, and each message passes the codec. */
class BareAnswerTest {
    private final Peer sender = new Peer(1, 2, 0).omittingKnown(true).batching(ReplicaSettings.PULL_BYTES);
    private final Peer taker = new Peer(2);

    @Test
    void whenOneValueInAHundredHasChangedLessThanATenthOfTheDataTravels() throws Exception {
        IntStream.range(0, 500).forEach(key -> taker.apply(sender.put("key" + key, "o".repeat(1024))));
        IntStream.range(0, 5).forEach(key -> sender.put("key" + 100 * key, "n".repeat(1024)));
        sender.delete("key1");

        List<PullMessage> answer = answer();
        answer.forEach(taker::absorb);

        assertThat(answer.stream()
                        .mapToInt(each -> PullCodec.encode(each, true).getSerializedSize())
                        .sum())
                .isLessThan(500 * 1024 / 20);
        assertThat(taker.clock()).isEqualTo(sender.clock());
        assertThat(IntStream.range(0, 500))
                .allMatch(key -> taker.row("key" + key).equals(sender.row("key" + key)));
    }

    @Test
    void aRenewalArrivesAndThePayloadStays() throws Exception {
        Delta put = sender.put("session", "state");
        taker.apply(put);
        sender.apply(renewal(put));

        answer().forEach(taker::absorb);

        assertThat(taker.values("session")).containsExactly("state");
        assertThat(taker.row("session").leaves()).isEqualTo(renewal(put).leaves());
    }

    @Test
    void aLeafThatTheAskerRemovesMeanwhileStaysRemovedThoughItWasRenewed() throws Exception {
        Delta put = sender.put("gone", "state");
        taker.apply(put, sender.put("replaced", "old"));
        sender.apply(renewal(put));
        List<PullMessage> answer = answer();

        taker.delete("gone");
        taker.put("replaced", "new");
        answer.forEach(taker::absorb);

        assertThat(taker.values("gone")).isEmpty();
        assertThat(taker.values("replaced")).containsExactly("new");
        assertThat(taker.clock().containsAll(sender.clock())).isTrue();
    }

    @Test
    void anAskerThatHasLostItsDiskTakesNeitherTheBareLeavesNorTheClock() throws Exception {
        Delta lost = sender.put("lost", "1");
        taker.apply(lost);
        sender.put("new", "2");
        List<PullMessage> answer = answer();

        taker.loseDisk();
        answer.forEach(taker::absorb);

        assertThat(taker.stored("lost").leaves()).isEmpty();
        assertThat(taker.clock().contains(lost.events().getFirst())).isFalse();
        answer().forEach(taker::absorb);
        assertThat(taker.stored("lost").leaves()).isEqualTo(lost.leaves());
        assertThat(taker.clock()).isEqualTo(sender.clock());
    }

    @Test
    void aMessageThatHasLostItsRangeStillTellsWhichLeavesAreBare() throws Exception {
        Delta put = sender.put("session", "state");
        taker.apply(put);
        sender.apply(renewal(put));
        PullMessage.Rows rows = (PullMessage.Rows) answer().getFirst();

        taker.absorb(rows.with(rows.deltas(), Optional.empty()));

        assertThat(taker.row("session").leaves()).isEqualTo(renewal(put).leaves());
    }

    @Test
    void aDamagedRowOfTheAskerIsNotReplacedByABareOne() throws Exception {
        taker.apply(sender.put("a", "1"));
        sender.put("b", "2");
        List<PullMessage> answer = answer();
        taker.damage("a");

        assertThatThrownBy(() -> taker.replica.replicatedWrites().absorb(answer.getFirst(), _ -> {}))
                .isInstanceOf(DamagedRowException.class);
        taker.write();

        assertThatThrownBy(() -> taker.replica.read(Key.of("a"), false)).isInstanceOf(DamagedRowException.class);
        assertThat(taker.values("b")).containsExactly("2");
    }

    @Test
    void aResumedAnswerHasThePayloadsThatTheResumePointCoversAndTheAskerLacks() throws Exception {
        sender.batching(1);
        taker.apply(sender.put("c", "known"));
        List.of("a", "b", "d").forEach(key -> sender.put(key, key));
        taker.absorb(answer().getFirst());
        taker.restart();

        List<PullMessage> resumed = answer();
        resumed.forEach(taker::absorb);

        assertThat(((PullMessage.Rows) resumed.getFirst()).whole().orElseThrow().after())
                .isEqualTo(Bytes.utf8("a"));
        assertThat(List.of("a", "b", "c", "d")).allMatch(key -> taker.row(key).equals(sender.row(key)));
    }

    private List<PullMessage> answer() throws Exception {
        List<PullMessage> messages = new ArrayList<>();
        for (PullMessage message : sender.checkpoint().answer(taker.asking())) {
            messages.add(PullCodec.decode(PullCodec.encode(message, true)));
        }
        assertThat(((PullMessage.End) messages.getLast()).full()).isTrue();
        return messages;
    }

    /** A third replica gives the leaf of a put an expiry. */
    private static Delta renewal(Delta put) {
        Dot event = new Dot(new Actor(3, 1), 1);
        Leaf leaf = put.leaves().getFirst().expiring(99_000, new Renewal(event, HybridTime.ofMillis(1_000)));
        return new Delta(put.key(), List.of(leaf), DotSet.of(leaf.dot()).with(event), List.of(event));
    }
}
