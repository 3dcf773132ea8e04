package io.dotkv.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RespTest {

    private static List<List<String>> decode(String sent, int pieceBytes, boolean isStranger) {
        byte[] bytes = sent.getBytes(StandardCharsets.ISO_8859_1);
        RequestDecoder decoder = new RequestDecoder();
        List<List<String>> requests = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += pieceBytes) {
            ByteBuffer piece = ByteBuffer.wrap(bytes, at, Math.min(pieceBytes, bytes.length - at));
            for (Request next; (next = decoder.next(piece, isStranger)) != null; ) {
                requests.add(next.words().stream()
                        .map(word -> new String(word.array(), StandardCharsets.ISO_8859_1))
                        .toList());
            }
        }
        return requests;
    }

    private static void assertRefused(String sent, boolean isStranger, String error) {
        assertThatThrownBy(() -> decode(sent, 1000, isStranger)).hasMessage("ERR Protocol error: " + error);
    }

    private static String encode(Reply reply, boolean isResp3) {
        ByteBuf out = Unpooled.buffer();
        new ReplyEncoder(_ -> out).write(reply, isResp3);
        return out.toString(StandardCharsets.UTF_8).replace("\r\n", "|");
    }

    @Test
    void requestsAreTheSameInPiecesOfAnySize() {
        String sent = "*3\r\n$3\r\nSET\r\n$0\r\n\r\n$5\r\na\r\n\u00ffb\r\n*0\r\n*-1\r\n\r\n \n"
                + "set  \"a \\x41\\n\\\"\\xZ\" 'it\\'s\\n' x\"y z\" ''\r\nPING\n*2\r\n$3\r\nGET\r\n$3\r\nno";

        for (int pieceBytes = 1; pieceBytes <= sent.length(); pieceBytes++) {
            assertThat(decode(sent, pieceBytes, false))
                    .containsExactly(
                            List.of("SET", "", "a\r\n\u00ffb"),
                            List.of("set", "a A\n\"xZ", "it's\\n", "xy z", ""),
                            List.of("PING"));
        }
    }

    @Test
    void badFramesAreRefusedBeforeTheirContentArrives() {
        for (String count : List.of("3000000000", "99999999999999999999", "x", "", "01", "+1")) {
            assertRefused("*" + count + "\r\n", false, "invalid multibulk length");
        }
        for (String length : List.of("-1", "2000000000", "1x")) {
            assertRefused("*1\r\n$" + length + "\r\n", false, "invalid bulk length");
        }
        assertRefused(
                "*1\r\n$" + RequestDecoder.MAX_REQUEST_BYTES + "\r\n",
                false,
                "invalid bulk length: a request has at most 17 MiB, with 48 bytes for each word; send smaller values, or"
                        + " fewer at once");
        assertRefused("*1\r\n*", false, "expected '$', got '*'");
        assertRefused("*1\r\n$1\r\nab", false, "invalid CRLF in request");
        assertRefused("a".repeat(70_000), false, "too big inline request");
        assertRefused("*" + "1".repeat(70_000), false, "too big mbulk count string");
        assertRefused("*1\r\n$" + "1".repeat(70_000), false, "too big bulk count string");
        assertRefused("get \"a\n", false, "unbalanced quotes in request");
        assertRefused("get 'a'b\n", false, "unbalanced quotes in request");
        assertRefused("*11\r\n", true, "unauthenticated multibulk length");
        assertRefused("*1\r\n$16385\r\n", true, "unauthenticated bulk length");
    }

    @Test
    void anAnnouncedLengthTakesNoMemory() {
        RequestDecoder decoder = new RequestDecoder();

        assertThat(decoder.next(
                        ByteBuffer.wrap(
                                Bytes.utf8("*300000\r\n$16000000\r\nabc").array()),
                        false))
                .isNull();
        assertThat(decoder.heldBytes()).isBetween(3L, 100L);
    }

    @Test
    void eachReplyHasAFormInBothProtocols() {
        List<Reply> pair = List.of(Reply.text("a"), new Reply.Real(1.5));
        Reply all = Reply.array(List.of(
                Reply.NIL,
                Reply.NIL_ARRAY,
                Reply.of(Long.MIN_VALUE),
                Reply.of(120),
                new Reply.Items(Reply.Shape.MAP, pair),
                new Reply.Items(Reply.Shape.PAIRS, pair),
                new Reply.Items(Reply.Shape.SET, List.of(Reply.OK)),
                new Reply.Items(Reply.Shape.PUSH, List.of())));

        assertThat(encode(all, false))
                .isEqualTo("*8|$-1|*-1|:-9223372036854775808|:120|*2|$1|a|$3|1.5|*2|$1|a|$3|1.5|*1|+OK|*0|");
        assertThat(encode(all, true))
                .isEqualTo("*8|_|_|:-9223372036854775808|:120|%1|$1|a|,1.5|*1|*2|$1|a|,1.5|~1|+OK|>0|");
    }

    @Test
    void anErrorThatQuotesAClientStaysOneLine() {
        assertThat(encode(new Reply.Failed("ERR 'a\r\n+OK'"), false)).isEqualTo("-ERR 'a  +OK'|");
    }
}
