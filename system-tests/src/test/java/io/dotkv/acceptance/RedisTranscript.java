package io.dotkv.acceptance;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.ShellWords;
import java.util.ArrayList;
import java.util.List;

/** Redis commands with the replies of a release. A command follows its database and {@code >}; its reply is JSON. */
record RedisTranscript(List<String> lines) {
    /** Sends the commands to this version; what it replies otherwise than the release. */
    List<String> differences(int port) {
        List<String> differences = new ArrayList<>();
        try (RespClient client = RespClient.to(port)) {
            for (int index = 0; index < lines.size(); index += 2) {
                String line = lines.get(index);
                var _ = client.call("select", line.substring(0, 1));
                JsonElement reply = new Gson()
                        .toJsonTree(client.call(ShellWords.of(line.substring(3)).toArray()));
                if (!reply.equals(JsonParser.parseString(lines.get(index + 1)))) {
                    differences.add(line + ": " + reply + ", not " + lines.get(index + 1));
                }
            }
        }
        return differences;
    }
}
