package io.dotkv.acceptance;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Redis commands with the replies of a release. A command follows its database and {@code >}; its reply is JSON. */
record RedisTranscript(List<String> lines) {
    /** Without the commands that read the late writes or a setting, because no backup has those. */
    RedisTranscript ofBackup() {
        return new RedisTranscript(IntStream.iterate(0, index -> index < lines.size(), index -> index + 2)
                .filter(index -> !lines.get(index).matches(".* (late:|config ).*"))
                .boxed()
                .flatMap(index -> lines.subList(index, index + 2).stream())
                .toList());
    }

    /** Sends the commands to this version; what it replies otherwise than the release. */
    List<String> differences(int port) {
        List<String> differences = new ArrayList<>();
        try (RespClient client = RespClient.to(port)) {
            for (int index = 0; index < lines.size(); index += 2) {
                String line = lines.get(index);
                int prompt = line.indexOf('>');
                var _ = client.call("select", line.substring(0, prompt));
                Object[] words = ShellWords.of(line.substring(prompt + 2)).stream()
                        .map(word -> word.replace("\\n", "\n"))
                        .toArray();
                JsonElement reply = new Gson().toJsonTree(client.call(words));
                if (!reply.equals(JsonParser.parseString(lines.get(index + 1)))) {
                    differences.add(line + ": " + reply + ", not " + lines.get(index + 1));
                }
            }
        }
        return differences;
    }
}
