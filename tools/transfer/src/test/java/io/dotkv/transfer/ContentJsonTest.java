package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.cli.input.BadLine;
import io.dotkv.client.data.Bytes;
import io.dotkv.proto.replication.v1.Content;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The content in a dump is the JSON of the API, as protobuf reads and writes it. */
class ContentJsonTest {
    private static Bytes line(String content) {
        return Bytes.of("{\"key\":\"k\",\"content\":" + content.replace('\'', '"') + "}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'counter':{'value':-9223372036854775808},'flag':{'state':1},'disable_wins_flag':{'state':'OFF'}}",
                "{'counter':{'value':'0'},'set':{},'map':{},'register':{},'lastWrite':null}",
                "{'set':{'elements':['a',7],'raw_elements':['_w']},'removeWinsSet':{'elements':['<']}}",
                "{'register':{'values':[{'value':''},{'rawValue':'/w=='}]},'last_write':{'value':'v'}}",
                "{'map':{'fields':{'😀':{'counter':{'value':1e3}},'ｚ':{'map':{'fields':{'a':{'set':{}}}}}}}}",
                "{'set':{'elements':['a']},'expiries':[{'type':4,'element':'YQ==','expires_at':'2030-01-31T12:00:00.5+01:00'},"
                        + "{'type':'REGISTER','position':'1','expiresAt':'2030-01-31T12:00:00Z'}]}"
            })
    void whatProtobufReadsIsWrittenAsProtobufWould(String content) throws Exception {
        Content.Builder message = Content.newBuilder();
        JsonFormat.parser().merge(content.replace('\'', '"'), message);
        String expected = JsonParser.parseString(
                        JsonFormat.printer().sortingMapKeys().print(message))
                .toString();
        assertThat(Format.JSONL.write(Format.JSONL.read(line(content)))).isEqualTo(line(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "[]",
                "{'count':{}}",
                "{'counter':7}",
                "{'counter':{'value':1.5}}",
                "{'counter':{'value':1e999999999}}",
                "{'set':{'elements':'a'}}",
                "{'set':{'elements':[null]}}",
                "{'set':{'rawElements':['?']}}",
                "{'flag':{'state':'OFF'}}",
                "{'lastWrite':{'value':'a','rawValue':'YQ=='}}",
                "{'map':{'fields':{'a':null}}}",
                "{'expiries':[{'type':'TREE'}]}",
                "{'sortedSet':{'elements':[{'value':'a'}]}}",
                "{'sortedSet':{'elements':[{'value':'a','score':'NaN'}]}}",
                "{'map':{'fields':{'a':{'list':{}}}}}",
                "{'set':{},'large':['SET']}",
                "{'expiries':[{'position':-1}]}"
            })
    void anythingElseIsABadLine(String content) {
        assertThatThrownBy(() -> Format.JSONL.read(line(content))).isInstanceOf(BadLine.class);
    }
}
