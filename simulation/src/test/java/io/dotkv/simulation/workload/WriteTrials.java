package io.dotkv.simulation.workload;

import com.google.common.base.Splitter;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.redis.Request;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes many combinations of writes through their steps at once, each on its own keys, and records the replies. */
final class WriteTrials {

    private static final Pattern KEY = Pattern.compile("\\b[KLM]\\b");
    private static final Pattern VALUE = Pattern.compile("\\bV\\b");

    /** The figures of a group are counted if several homes have added entries, and otherwise estimated as by Redis. */
    private static final Pattern LAG = Pattern.compile(" entries-read \\w+ lag \\w+");

    /** Only times to live are so large. They are rounded to this unit, since they fall while a trial runs. */
    private static final double ROUND_SECONDS = 100_000;

    enum Step {
        CREATION,
        WRITE,
        CONFLICT,
        SEQUEL,
        INSPECTION
    }

    /** Requests in the form of {@link WriteSamples}. The conflict is one command or transaction, or nothing. */
    record Combination(WriteSamples kind, boolean isLarge, String write, String conflict, String sequel) {

        String requests(Step step) {
            return switch (step) {
                case CREATION -> forKeys(kind.creation(isLarge), "L");
                case WRITE -> write;
                case CONFLICT -> conflict;
                case SEQUEL -> sequel;
                case INSPECTION -> forKeys(kind.inspections + ";GETRANGE K 0 3", "L", "M");
            };
        }

        private String forKeys(String requests, String... others) {
            return Stream.concat(Stream.of("K"), Stream.of(others).filter(List.of(write.split("[ ;]", -1))::contains))
                    .map(key -> KEY.matcher(requests).replaceAll(key).replace("NAME", "of" + key))
                    .collect(Collectors.joining(";"));
        }
    }

    private final SimulatedCluster cluster;
    private final RedisSessions sessions;
    private final String name;
    private final List<Combination> combinations;
    private final List<Map<Step, String>> replies = new ArrayList<>();
    private final RandomSource random;
    private final Bytes payload;

    /** @param name sets the keys apart from those of other trials in the cluster */
    WriteTrials(SimulatedCluster cluster, RedisSessions sessions, String name, List<Combination> combinations) {
        this.cluster = cluster;
        this.sessions = sessions;
        this.name = name;
        this.combinations = combinations;
        ClientPorts ports = cluster.clientAt("n1");
        this.random = ports.random();
        for (int at = 0; at < combinations.size(); at++) {
            replies.add(new EnumMap<>(Step.class));
            cluster.commanded(tagOf(at) + "K", tagOf(at) + "L", tagOf(at) + "M");
            ports.history().commanded(DatabaseKeys.stored(2, Key.of(tagOf(at) + "K")));
        }
        cluster.commanded("dumped");
        List<Reply> dumped = cluster.await(
                sessions.run(cluster.node("n1").machine(), parse("SET dumped 7;DUMP dumped", Bytes.EMPTY)));
        this.payload = ((Reply.Bulk) dumped.getLast()).bytes();
    }

    /** The replies that the combination with this index has got so far. */
    Map<Step, String> repliesOf(int at) {
        return replies.get(at);
    }

    WriteTrials run(ScriptedNode node, Step... steps) {
        Stream.of(steps).forEach(step -> cluster.await(send(node, step)));
        return this;
    }

    CompletableFuture<?> send(ScriptedNode node, Step step) {
        return sendWithin(0, node, step);
    }

    CompletableFuture<?> sendWithin(long nanos, ScriptedNode node, Step step) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int at = 0; at < combinations.size(); at++) {
            String tag = tagOf(at);
            Map<Step, String> record = replies.get(at);
            String text = KEY.matcher(combinations.get(at).requests(step)).replaceAll(tag + "$0");
            List<Request> requests = parse(
                    VALUE.matcher(text).replaceAll("1" + List.of(Step.values()).indexOf(step)), payload);
            if (!requests.isEmpty()) {
                CompletableFuture<Void> due = new CompletableFuture<>();
                node.machine().endpoint().in(nanos * random.nextInt(100) / 100, () -> due.complete(null));
                all.add(due.thenCompose(_ -> sessions.run(node.machine(), requests))
                        .thenAccept(got -> record.put(
                                step,
                                LAG.matcher(textOf(got, false).replace(tag, "")).replaceAll(""))));
            }
        }
        return CommandRounds.all(all.stream());
    }

    private String tagOf(int at) {
        return "{" + name + at + "}";
    }

    private static List<Request> parse(String text, Bytes payload) {
        return Splitter.on(';')
                .omitEmptyStrings()
                .splitToStream(text)
                .map(line -> new Request(Splitter.on(' ')
                        .splitToStream(line)
                        .map(word -> word.equals("PAYLOAD") ? payload : Bytes.utf8(word))
                        .toList()))
                .toList();
    }

    private static String textOf(List<Reply> items, boolean isUnordered) {
        Stream<String> texts = items.stream().map(WriteTrials::textOf);
        return (isUnordered ? texts.sorted() : texts).collect(Collectors.joining(" ", "[", "]"));
    }

    private static String textOf(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failed failed -> "!" + (failed.text().startsWith("WRONGTYPE") ? "WRONGTYPE" : failed.text());
            case Reply.Int(long value) ->
                value < ROUND_SECONDS ? Long.toString(value) : "~" + Math.round(value / ROUND_SECONDS);
            case Reply.Real(double value) -> Double.toString(value);
            case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.ISO_8859_1);
            case Reply.Nil _ -> "nil";
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> textOf(items, shape == Reply.Shape.SET);
        };
    }
}
