package io.dotkv.http.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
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
    void anAnswerThatItsEscapesInflateIsRefused() {
        GetResponse.Builder answer = GetResponse.newBuilder();
        for (int value = 0; value < 6; value++) {
            answer.addValuesBuilder().setValue("\0".repeat(1 << 20));
        }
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
