package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResult;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.SetChange;
import io.dotkv.proto.replication.v1.SetOperand;
import io.dotkv.proto.replication.v1.SetOperation;
import io.dotkv.proto.replication.v1.SetValue;
import io.dotkv.proto.replication.v1.UpdateRequest;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batches and set operations on one real node. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchServiceTest {
    @AutoClose
    private final SingleNode node = new SingleNode();

    private final ReplicationServiceBlockingStub stub = node.served().blocking().withDeadlineAfter(5, TimeUnit.MINUTES);

    @Test
    void eachOfAThousandKeysHasItsOwnResultInOrder() {
        PutManyRequest.Builder puts = PutManyRequest.newBuilder();
        GetManyRequest.Builder gets = GetManyRequest.newBuilder();
        for (int index = 0; index < 1000; index++) {
            puts.addPutsBuilder().setKey(index == 1 ? "" : "k" + index).setValue("v" + index);
            gets.addGetsBuilder().setKey("k" + index);
        }
        PutManyResponse put = stub.putMany(puts.build());
        DeleteManyResponse deleted = stub.deleteMany(DeleteManyRequest.newBuilder()
                .addDeletes(DeleteRequest.newBuilder().setKey("k0"))
                .build());
        GetManyResponse got = stub.getMany(gets.build());

        assertThat(put.getResultsList()).filteredOn(PutResult::hasPut).hasSize(999);
        assertThat(put.getResults(1).getFailure().getCode()).isEqualTo(Code.INVALID_ARGUMENT_VALUE);
        assertThat(deleted.getResults(0).getDelete().getReplaced()).isEqualTo(1);
        assertThat(got.getResults(0).getGet().getPresence()).isEqualTo(Presence.NOT_FOUND);
        for (int index = 2; index < 1000; index++) {
            assertThat(got.getResults(index).getGet().getValues(0).getValue()).isEqualTo("v" + index);
        }
        assertThatThrownBy(() -> stub.putMany(puts.addPuts(puts.getPuts(0)).build()))
                .hasMessageContaining("1001");
        assertThatThrownBy(() -> stub.getMany(gets.addGets(gets.getGets(0)).build()))
                .hasMessageContaining("1001");
        assertThat(stub.getMany(GetManyRequest.getDefaultInstance()).getResultsList())
                .isEmpty();
    }

    @Test
    void getsThatDoNotFitFailAlone() {
        var _ = stub.put(PutRequest.newBuilder()
                .setKey("huge")
                .setValue("x".repeat(1 << 20))
                .build());
        var _ = stub.put(PutRequest.newBuilder()
                .setKey("large")
                .setValue("x".repeat(300_000))
                .build());
        GetManyResponse got = stub.getMany(GetManyRequest.newBuilder()
                .setMaxAnswerBytes(1 << 20)
                .addGets(GetRequest.newBuilder().setKey("huge"))
                .addAllGets(Collections.nCopies(
                        999, GetRequest.newBuilder().setKey("large").build()))
                .build());

        assertThat(got.getSerializedSize()).isLessThanOrEqualTo(1 << 20);
        assertThat(got.getResultsList())
                .hasSize(1000)
                .filteredOn(GetResult::hasGet)
                .hasSize(2);
        assertThat(got.getResults(0).getFailure().getMessage()).contains("does not fit");
    }

    @Test
    void aThousandValuesThatFitAreAllAnswered() {
        var _ = stub.put(
                PutRequest.newBuilder().setKey("k").setValue("x".repeat(3_800)).build());
        GetManyResponse got = stub.getMany(GetManyRequest.newBuilder()
                .addAllGets(Collections.nCopies(
                        1000, GetRequest.newBuilder().setKey("k").build()))
                .build());

        assertThat(got.getResultsList().stream().filter(GetResult::hasGet).count())
                .isEqualTo(1000);
        assertThat(got.getSerializedSize()).isLessThanOrEqualTo(4 << 20);
    }

    @ParameterizedTest
    @CsvSource({
        "UNION,s t none,abcd",
        "INTERSECTION,s t,bc",
        "INTERSECTION,s none,''",
        "INTERSECTION,s s,abc",
        "DIFFERENCE,s t,a",
        "DIFFERENCE,t none s,d",
        "DIFFERENCE,s s,''"
    })
    void setsAreCombined(SetOperation operation, String keys, String expected) {
        add("s", List.of("a", "b", "c"));
        add("t", List.of("b", "c", "d"));

        SetValue set = stub.combineSets(combine(operation, keys).build()).getSet();

        assertThat(String.join("", set.getElementsList())).isEqualTo(expected);
    }

    @Test
    void anOperandSelectsOneSetOfItsKey() {
        ByteString binary = ByteString.fromHex("ff");
        add("both", List.of("a"));
        var _ = stub.update(UpdateRequest.newBuilder()
                .setKey("both")
                .setRemoveWinsSet(SetChange.newBuilder().addRawAdd(binary))
                .build());
        CombineSetsRequest.Builder request = combine(SetOperation.UNION, "both");
        request.getSetsBuilder(0).setRemoveWins(true);

        assertThat(stub.combineSets(request.build()).getSet())
                .isEqualTo(SetValue.newBuilder().addRawElements(binary).build());
    }

    @Test
    void setOperationsHaveLimitsAndNoPartialResult() {
        add(
                "big",
                IntStream.range(0, 100)
                        .mapToObj(number -> number + "x".repeat(4000))
                        .toList());

        assertRefused(combine(SetOperation.SET_OPERATION_UNSPECIFIED, "s"), "operation is none of");
        assertRefused(combine(SetOperation.UNION, "s ".repeat(100) + "s"), "not 101");
        assertRefused(combine(SetOperation.UNION, "big "), "key has 1 to 4096 bytes");
        assertRefused(combine(SetOperation.UNION, "big").setMaxAnswerBytes(1 << 16), "max_answer_bytes");
        assertRefused(combine(SetOperation.UNION, "big ".repeat(50) + "s"), "Combine fewer sets");
    }

    private void assertRefused(CombineSetsRequest.Builder request, String words) {
        assertThatThrownBy(() -> stub.combineSets(request.build())).hasMessageContaining(words);
    }

    private void add(String key, List<String> elements) {
        var _ = stub.update(UpdateRequest.newBuilder()
                .setKey(key)
                .setSet(SetChange.newBuilder().addAllAdd(elements))
                .build());
    }

    private static CombineSetsRequest.Builder combine(SetOperation operation, String keys) {
        CombineSetsRequest.Builder request = CombineSetsRequest.newBuilder().setOperation(operation);
        for (String key : keys.split(" ", -1)) {
            request.addSets(SetOperand.newBuilder().setKey(key));
        }
        return request;
    }
}
