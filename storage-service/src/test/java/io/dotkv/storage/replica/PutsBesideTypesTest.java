package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All replicas have a plain value and an addition of 5 under one key. Only Ann has a further addition of 1. */
class PutsBesideTypesTest {
    private static final Key KEY = Key.of("k");

    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);
    private final Peer cyd = new Peer(3);

    PutsBesideTypesTest() {
        List<Peer> all = List.of(ann, ben, cyd);
        all.forEach(peer -> peer.joins(all, Feature.CURRENT_FORMAT));
        ann.put("k", "old");
        add(5);
        Peer.pullAll(all);
        hearOthers();
        add(1);
    }

    @Test
    void aBlindPutBringsTheNewerShare() throws MalformedException {
        ben.apply(ann.put("k", "new"));

        assertContent(ben, 6, "new");
    }

    @Test
    void aDeleteOfTheValuesThatWereReadBringsTheNewerShare() throws MalformedException {
        ben.apply(ann.mutate(KEY, null, Optional.of(contextOfGet())).delta());

        assertContent(ben, 6);
    }

    @Test
    void aPutAtAnotherReplicaLeavesTheOlderShareThatItsContextCovers() throws MalformedException {
        cyd.apply(ben.put("k", "new", contextOfGet()));

        assertContent(ben, 5, "new");
        assertContent(cyd, 5, "new");
    }

    @Test
    void aPutThatBringsASiblingCoversWhatThatHasReplaced() throws MalformedException {
        ann.put("k", "sibling");

        ben.apply(ann.put("k", "new", DotSet.of(ben.row(KEY).leaves().getLast().dot())));

        assertContent(ben, 6, "sibling", "new");
    }

    @Test
    void aPutBringsNothingThatAllReplicasHave() {
        ben.pull(ann);
        cyd.pull(ann);
        hearOthers();

        assertThat(ann.put("k", "new").leaves()).extracting(Leaf::payload).containsExactly(Bytes.utf8("new"));
    }

    @Test
    void theCoordinatorGetsTheShareInTheFormThatEveryFormatReads() throws MalformedException {
        Bytes value = Bytes.utf8("new");
        StampedWrite made = ann.mutate(KEY, value, Optional.empty());
        var answer = StorageAnswerCodec.encode(made, false);

        Delta sent = StorageAnswerCodec.decode(
                        answer, new Requests.Mutate(1, KEY, Optional.of(value), Optional.empty(), "id", 0))
                .delta();

        assertThat(answer.getRepeated()).isTrue();
        assertThat(sent).isEqualTo(made.delta());
    }

    private void add(long amount) {
        ann.update(KEY, new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(amount)));
    }

    private void hearOthers() {
        ann.hears(ben.node(), ben.clock());
        ann.hears(cyd.node(), cyd.clock());
    }

    private DotSet contextOfGet() {
        Row row = ann.row(KEY);
        return VersionVector.of(row).sparingTypes(row.leaves()).dots();
    }

    private static void assertContent(Peer peer, long count, String... values) throws MalformedException {
        Content content = Content.of(peer.row(KEY).leaves());
        assertThat(content.counter().orElse(0)).isEqualTo(count);
        assertThat(content.values())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(values).map(Bytes::utf8).toList());
    }
}
