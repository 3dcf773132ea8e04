package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans with bounds and a direction on one real node, which also has an internal row. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RangeScanTest {
    @AutoClose
    private final SingleNode node = new SingleNode();

    private final ReplicationServiceBlockingStub stub = node.served().blocking();
    private final List<String> keys =
            IntStream.range(10, 50).mapToObj(number -> "k" + number).toList();

    @BeforeAll
    void fill() {
        for (String key : keys) {
            var _ = stub.put(PutRequest.newBuilder().setKey(key).setValue("v").build());
        }
        long deadline = SingleNode.CLOCK.monotonicNanos() + 10_000_000_000L;
        Operation.Write internal = new Operation.Write(
                new Key(Key.RESERVED), Optional.of(Bytes.EMPTY), Optional.empty(), Consistency.ONE, "id", deadline);
        assertThat(node.replication().write(internal).toCompletableFuture().join())
                .isInstanceOf(Result.Done.class);
    }

    @ParameterizedTest
    @CsvSource({"'','','',0,40", "'',k15,k33,5,23", "k2,k15,k25,10,15", "'',k455,'',36,40", "'',k20,k20,0,0"})
    void pagesHaveTheKeysOfTheRange(String prefix, String start, String end, int first, int behind) {
        List<String> expected = keys.subList(first, behind);
        for (int size : new int[] {1, 7, 100}) {
            ScanRequest.Builder scan = ScanRequest.newBuilder()
                    .setPrefix(prefix)
                    .setStart(start)
                    .setEnd(end)
                    .setPageSize(size);
            assertThat(keysOf(scan)).isEqualTo(expected);
            assertThat(keysOf(scan.setReverse(true))).isEqualTo(expected.reversed());
            assertThat(pages(scan.setCountOnly(true)).stream()
                            .mapToInt(ScanResponse::getCount)
                            .sum())
                    .isEqualTo(expected.size());
            assertThat(keysOf(scan)).isEmpty();
        }
    }

    @Test
    void keysOnlyReturnsNeitherValuesNorContexts() {
        assertThat(stub.scan(ScanRequest.newBuilder()
                                .setEnd("k11")
                                .setKeysOnly(true)
                                .build())
                        .getEntriesList())
                .containsExactly(Entry.newBuilder().setKey("k10").build());
    }

    @Test
    void aPageTokenIsBoundToItsRangeAndDirection() {
        ScanRequest.Builder scan = ScanRequest.newBuilder().setStart("k").setPageSize(1);
        scan.setPageToken(stub.scan(scan.build()).getNextPageToken());

        for (ScanRequest.Builder other : List.of(
                scan.clone().setReverse(true),
                scan.clone().setStart("j"),
                scan.clone().setEnd("z"),
                scan.clone().clearStart().setPrefix("k"))) {
            assertInvalid(() -> stub.scan(other.build()), "another prefix, range or direction");
        }
    }

    @Test
    void contradictionsAreRefused() {
        assertInvalid(
                () -> stub.scan(
                        ScanRequest.newBuilder().setStart("b").setEnd("a").build()),
                "is above end");
        assertInvalid(
                () -> stub.scan(
                        ScanRequest.newBuilder().setEnd("a".repeat(4097)).build()),
                "4097 bytes");
        assertInvalid(
                () -> stub.scan(ScanRequest.newBuilder()
                        .setKeysOnly(true)
                        .setWithContent(true)
                        .build()),
                "only one");
    }

    @Test
    void clientsCannotReachReservedKeys() {
        ByteString key = ByteString.copyFrom(Key.RESERVED.array());

        assertInvalid(
                () -> stub.put(
                        PutRequest.newBuilder().setRawKey(key).setValue("v").build()),
                "reserved");
        assertInvalid(() -> stub.get(GetRequest.newBuilder().setRawKey(key).build()), "reserved");
        assertInvalid(
                () -> stub.delete(DeleteRequest.newBuilder().setRawKey(key).build()), "reserved");
        assertInvalid(() -> stub.scan(ScanRequest.newBuilder().setRawPrefix(key).build()), "reserved");
        assertThat(keysOf(ScanRequest.newBuilder().setRawPrefix(key.substring(0, 5))))
                .isEmpty();
        assertThat(keysOf(ScanRequest.newBuilder().setRawStart(key))).isEmpty();
    }

    private static void assertInvalid(ThrowingCallable call, String words) {
        assertThatThrownBy(call).hasMessageStartingWith("INVALID_ARGUMENT").hasMessageContaining(words);
    }

    private List<String> keysOf(ScanRequest.Builder scan) {
        return pages(scan).stream()
                .flatMap(page -> page.getEntriesList().stream())
                .map(Entry::getKey)
                .toList();
    }

    private List<ScanResponse> pages(ScanRequest.Builder scan) {
        List<ScanResponse> pages = new ArrayList<>();
        do {
            pages.add(stub.scan(scan.build()));
            scan.setPageToken(pages.getLast().getNextPageToken());
        } while (!scan.getPageToken().isEmpty());
        return pages;
    }
}
