package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Who gets a part of five siblings of 1 MiB, and who gets all, on one real node. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartialAnswersTest {
    private static final int MIB = 1 << 20;
    private static final GetRequest GET = GetRequest.newBuilder().setKey("k2").build();
    private static final ScanRequest SCAN =
            ScanRequest.newBuilder().setPrefix("k2").build();

    @AutoClose
    private final SingleNode node = new SingleNode();

    private final ReplicationServiceBlockingStub stub = node.served().blocking().withDeadlineAfter(5, TimeUnit.MINUTES);

    @BeforeAll
    void fill() {
        PutRequest.Builder put = PutRequest.newBuilder().setValue("small");
        var _ = stub.put(put.setKey("k1").build());
        var _ = stub.put(put.setKey("k3").build());
        put.setKey("k2").setContext(stub.get(GET).getContext());
        for (String letter : List.of("a", "b", "c", "d", "e")) {
            var _ = stub.put(put.setValue(letter.repeat(MIB)).build());
        }
    }

    @Test
    void aGetThatMayNotKnowLeftOutHasAllSiblings() {
        GetResponse all = stub.get(GET);
        assertThat(all.getValuesCount()).isEqualTo(5);
        assertThat(all.getLeftOutList()).isEmpty();
        assertThat(all.getContext())
                .isEqualTo(stub.get(GET.toBuilder().setMaxAnswerBytes(64 * MIB).build())
                        .getContext());
    }

    @Test
    void aScanThatMayNotKnowLeftOutHasAllSiblingsInAPageOfTheirOwn() {
        ScanRequest.Builder scan = ScanRequest.newBuilder();
        for (int values : new int[] {1, 5, 1}) {
            ScanResponse page = stub.scan(scan.build());
            assertThat(page.getEntriesList().stream().map(Entry::getValuesCount))
                    .containsExactly(values);
            scan.setPageToken(page.getNextPageToken());
        }
        assertThat(scan.getPageToken()).isEmpty();
    }

    @Test
    void getsThatKnowLeftOutHaveWhatFits() {
        GetResponse first = stub.get(GET.toBuilder().setMaxAnswerBytes(4 * MIB).build());
        assertThat(first.getValuesCount()).isEqualTo(3);
        assertThat(first.getLeftOutList()).hasSize(2);
        assertThat(stub.get(GET.toBuilder().addAllDots(first.getLeftOutList()).build())
                        .getValuesCount())
                .isEqualTo(2);
        assertThat(stub.getMany(GetManyRequest.newBuilder().addGets(GET).build())
                        .getResults(0)
                        .getGet()
                        .getLeftOutList())
                .isEqualTo(first.getLeftOutList());
        PutRequest ifAbsent = PutRequest.newBuilder()
                .setKey("k2")
                .setValue("v")
                .setIfAbsent(true)
                .build();
        assertThat(stub.put(ifAbsent).getCurrent().getLeftOutList()).isEqualTo(first.getLeftOutList());
    }

    @Test
    void scansThatKnowLeftOutHaveWhatFits() {
        for (ScanRequest.Builder scan : List.of(
                SCAN.toBuilder().setMaxAnswerBytes(4 * MIB),
                SCAN.toBuilder().setWithContent(true),
                SCAN.toBuilder().setStart("k2"),
                SCAN.toBuilder().setReverse(true))) {
            Entry entry = stub.scan(scan.build()).getEntries(0);
            assertThat(entry.getValuesCount()).isEqualTo(3);
            assertThat(entry.getLeftOutList()).hasSize(2);
        }
    }
}
