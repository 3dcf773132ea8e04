package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Reply;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CursorScanTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    /** Each call ends with a key or member that is deleted before the next. */
    @ParameterizedTest
    @CsvSource({"0, SCAN", "1, SCAN", "0, SSCAN thinned", "1, SSCAN thinned"})
    void aScanThatChangesItsNodeGoesOnBehindWhatWasDeleted(int database, String scan) {
        boolean ofKeys = scan.equals("SCAN");
        List<String> names = IntStream.rangeClosed(1, ofKeys ? 30 : 300)
                .mapToObj(one -> "thinned:" + one)
                .toList();
        SessionClient writer = redis.client(0, database);
        names.forEach(name -> writer.send(ofKeys ? "SET " + name + " v" : "SADD thinned " + name));
        names.forEach(_ -> writer.read());
        List<String> found = new ArrayList<>();
        String cursor = "0";
        for (int call = 0; call == 0 || !cursor.equals("0"); call++) {
            SessionClient client = redis.client(call, database);
            client.send(scan + " " + cursor + " MATCH thinned:* COUNT " + names.size() / 7);
            List<Reply> reply = ((Reply.Items) client.reply()).items();
            cursor = SessionClient.text(reply.getFirst());
            List<String> page = Lists.transform(((Reply.Items) reply.getLast()).items(), SessionClient::text);
            found.addAll(page);
            if (!page.isEmpty()) {
                client.call((ofKeys ? "DEL " : "SREM thinned ") + page.getLast());
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(names);
    }
}
