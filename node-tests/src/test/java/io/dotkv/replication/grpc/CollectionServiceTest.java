package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.Status;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The service as grpcurl calls it: in JSON, which is written here with single quotes. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class CollectionServiceTest {

    @SuppressWarnings("unchecked") // All requests and responses are messages.
    private static String call(String rpc, String fields) throws InvalidProtocolBufferException {
        var method =
                (MethodDescriptor<Message, Message>) CollectionServiceGrpc.getServiceDescriptor().getMethods().stream()
                        .filter(each -> rpc.equals(each.getBareMethodName()))
                        .findAny()
                        .orElseThrow();
        Message.Builder request = Objects.requireNonNull(
                        ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype())
                .newBuilderForType();
        JsonFormat.parser().merge("{" + fields.replace('\'', '"') + "}", request);
        Message response = ClientCalls.blockingUnaryCall(
                SharedNode.channel(),
                method,
                CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)),
                request.build());
        return JsonFormat.printer()
                .omittingInsignificantWhitespace()
                .print(response)
                .replace('"', '\'');
    }

    @Test
    void anAnswerHasTextWhereItCan() throws Exception {
        assertThat(call(
                        "Add",
                        "key:'k', kind:HASH, elements:[{member:'a', raw_value:'/w=='}, {raw_member:'Yg==', value:''}]"))
                .startsWith("{'added':2,'requestId':'");
        String get = "key:'k', kind:HASH, members:['none', 'b'], raw_members:['YQ==']";
        assertThat(call("Get", get))
                .isEqualTo("{'elements':[{'member':'b','value':''},{'member':'a','rawValue':'/w=='}]}");
        assertThat(call("Get", get + ", form:RAW")).doesNotContain("'member'");
        assertThatThrownBy(() -> call("Get", get + ", form:TEXT")).hasMessageContaining("is not UTF-8");
        assertThat(call("Describe", "key:'k'")).isEqualTo("{'kind':'HASH','size':'2'}");
        assertThat(call("Describe", "key:'none'")).isEqualTo("{'size':'0'}");
    }

    @Test
    void theIdThatTheServerMadeNamesTheWriteForARetry() throws Exception {
        String increment = "key:'k', member:'m', add_to_value:5";
        String first = call("Increment", increment);
        assertThat(call(
                        "Increment",
                        increment + ", " + first.substring(first.indexOf("'requestId'"), first.length() - 1)))
                .isEqualTo(first);
        assertThat(call("Increment", increment)).startsWith("{'value':'10'");
    }

    @Test
    void aRefusedWriteTellsItsOutcomeAndTheIdOfItsClient() throws Exception {
        call("Increment", "key:'k', member:'m', add_to_score:1");
        assertThatThrownBy(() -> call("Pop", "key:'k', kind:LIST, request_id:'mine'"))
                .satisfies(thrown -> {
                    Status status = Objects.requireNonNull(StatusProto.fromThrowable(thrown));
                    assertThat(status.getDetailsList().getLast().unpack(WriteOutcome.class))
                            .isEqualTo(WriteOutcome.newBuilder()
                                    .setOutcome(Outcome.NOT_APPLIED)
                                    .setRequestId("mine")
                                    .build());
                });
    }

    @Test
    void anAnswerBeyondTheLimitOfItsClientIsRefused() throws Exception {
        call("Add", "key:'k', kind:HASH, elements:[{member:'a', value:'" + "v".repeat(40_000) + "'}]");
        assertThatThrownBy(() -> call("Get", "key:'k', kind:HASH, members:['a', 'a'], max_answer_bytes:65536"))
                .hasMessageContainingAll("FAILED_PRECONDITION", "raise max_answer_bytes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Delete    | consistency:ONE                                        | key is missing
            Delete    | raw_key:'/wBka3YAYQ=='                                 | reserved
            Delete    | key:'LONG'                                             | up to 4000 bytes
            Delete    | key:'k', consistency:9                                 | consistency is none
            Delete    | key:'k', request_id:'LONG'                             | request_id has 1 to 64
            Add       | key:'k', elements:[{member:'a'}]                       | kind must be one of
            Add       | key:'k', kind:SORTED_SET                               | elements has 1 to 1000 entries, not 0
            Add       | key:'k', kind:SET, front:true, elements:[{member:''}]  | front does not apply
            Add       | key:'k', kind:LIST, elements:[{value:'', member:''}]   | elements[0].member does not apply
            Add       | key:'k', kind:HASH, elements:[{member:'a'}]            | elements[0].value is missing
            Add       | key:'k', kind:SORTED_SET, elements:[{score:'NaN'}]     | elements[0].score is NaN
            Remove    | key:'k', kind:LIST, members:['a']                      | kind must be one of
            Increment | key:'k', member:'a'                                    | add_to_value is missing
            Pop       | key:'k', kind:LIST, count:4294967295                   | count is 4294967295
            Pop       | key:'k', kind:LIST, form:TEXT                          | form cannot be TEXT
            Get       | key:'k', kind:SET                                      | members has 1 to 1000
            Rank      | key:'k'                                                | member is missing
            Scan      | key:'k', kind:SET, offset:1                            | offset does not apply
            Scan      | key:'k', kind:LIST, min_score:0                        | min_score does not apply
            Scan      | key:'k', kind:SORTED_SET, below_score:'NaN'            | below_score is NaN
            Scan      | key:'k', kind:SET, page_size:10001                     | page_size is 10001
            Scan      | key:'k', kind:SET, page_token:'?'                      | page_token was cut
            Describe  | key:'k', kind:9                                        | kind must be one of
            Expire    | key:'k', ttl:'0s'                                      | ttl must be from 1 ms
            """)
    void aWrongFieldIsNamed(String rpc, String fields, String complaint) {
        assertThatThrownBy(() -> call(rpc, fields.replace("LONG", "k".repeat(4001))))
                .hasMessageContainingAll("INVALID_ARGUMENT", complaint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            AppendEntry      | key:'k'                                          | fields has 1 to
            AppendEntry      | key:'k',fields:[{name:'a'}]                      | needs a name and a value
            AppendEntry      | key:'k',id:'maxlen',fields:[{name:'',value:''}]  | id of an entry
            TrimEntries      | key:'k'                                          | max_size is missing
            ExpireFields     | key:'k'                                          | members has 1 to
            ListStreamGroups | key:'k'                                          | no such key
            ReadRecords      | key:'k',kind:'STREAM',pageToken:'x'              | page_token
            LoadRecords      | key:'k'                                          | kind must be
            LoadRecords      | key:'k',kind:'STREAM',records:[{name:'AQ=='}]    | no record of a stream
            LoadRecords      | key:'k',kind:'HASH',records:[{rank:'AQ=='}]      | has 8 bytes
            Scan             | key:'k',kind:'LIST',minId:'1'                    | min_id does not apply
            """)
    void aBadRequestForAStreamOrForFieldsSaysWhy(String rpc, String request, String why) {
        assertThatThrownBy(() -> call(rpc, request)).hasMessageContaining(why);
        assertThatThrownBy(() -> call(rpc, "")).hasMessageContaining("INVALID_ARGUMENT");
    }
}
