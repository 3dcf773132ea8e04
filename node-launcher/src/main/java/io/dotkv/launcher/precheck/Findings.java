package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.transfer.redis.KeySize;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sentences of one weight, such as the obstacles. It counts all, and keeps the first ones of each topic. Any thread.
 */
final class Findings {

    private static final int MOST_OF_A_TOPIC = 100;
    private static final int SHOWN_KEY_BYTES = 200;

    /** The names are part of the output. */
    enum Topic {
        COMMAND,
        FUNCTION,
        MODULE,
        DATABASE,
        SETTING,
        KEY_NAME,
        TYPE,
        SIZE,
        UNREADABLE
    }

    /** @param facts further fields of the JSON */
    record Finding(Topic topic, String sentence, Map<String, Object> facts) {}

    private final Map<Topic, List<Finding>> kept = new EnumMap<>(Topic.class);
    private long count;

    void add(Topic topic, String sentence) {
        add(topic, sentence, Map.of());
    }

    /** @param predicate continues a sentence that begins with the key */
    void add(Topic topic, KeySize of, String predicate) {
        Map<String, Object> facts = new LinkedHashMap<>();
        String shown = DisplayText.line(of.key().slice(0, Math.min(of.key().size(), SHOWN_KEY_BYTES)));
        if (of.key().size() <= KeyRules.MAX_KEY_BYTES) {
            of.key().text().ifPresentOrElse(text -> facts.put("key", text), () -> facts.put("rawKey", of.key()));
        }
        facts.put("database", of.database());
        add(
                topic,
                "key '" + shown + (of.key().size() > SHOWN_KEY_BYTES ? "…" : "") + "' of database " + of.database()
                        + " " + predicate,
                facts);
    }

    synchronized void add(Topic topic, String sentence, Map<String, Object> facts) {
        count++;
        List<Finding> ofTopic = kept.computeIfAbsent(topic, _ -> new ArrayList<>());
        if (ofTopic.size() < MOST_OF_A_TOPIC) {
            ofTopic.add(new Finding(topic, sentence, facts));
        }
    }

    synchronized long count() {
        return count;
    }

    synchronized List<Finding> kept() {
        return kept.values().stream().flatMap(List::stream).toList();
    }
}
