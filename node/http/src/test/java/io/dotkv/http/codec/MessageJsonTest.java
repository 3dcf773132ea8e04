package io.dotkv.http.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class MessageJsonTest {

    @Test
    void aRequestOfManySmallPartsIsRefusedBeforeItIsParsed() {
        String json = "{\"gets\":[" + "{},".repeat(MessageJson.MAX_TOKENS / 2) + "{}]}";
        assertThatThrownBy(() -> MessageJson.parse(ByteString.copyFromUtf8(json), GetManyRequest.newBuilder()))
                .isInstanceOf(Problem.class)
                .hasMessageContaining("more than 100000");
    }

    @Test
    void aLargeAnswerHasTextOfManyEscapesAsBytesUpToALimit() {
        GetResponse.Builder answer = GetResponse.newBuilder();
        answer.addValuesBuilder().setValue("\0".repeat(6 << 20));
        answer.addValuesBuilder().setValue("plain");
        assertThat(MessageJson.line("", answer.build(), "")
                        .toString(StandardCharsets.UTF_8)
                        .replace("A", ""))
                .contains("\"rawValue\":\"\"", "\"value\":\"plain\"");
        answer.addAllValues(Collections.nCopies(4, answer.getValues(0)));
        assertThatThrownBy(() -> MessageJson.response(HttpResponseStatus.OK, answer.build()))
                .hasMessageContaining("32 MiB");
    }

    @Test
    void longTextOfAnyScriptIsPrintedWhole() {
        GetResponse.Builder answer = GetResponse.newBuilder();
        answer.addValuesBuilder().setValue("ä😀\n".repeat(20_000));
        GetResponse.Builder read = GetResponse.newBuilder();
        MessageJson.parse(ByteString.copyFrom(ByteBufUtil.getBytes(MessageJson.line("", answer.build(), ""))), read);
        assertThat(read.build()).isEqualTo(answer.build());
    }
}
