package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.monitor.CommandStatistics;
import io.dotkv.redis.monitor.LatencySpikes;
import io.dotkv.redis.monitor.LatencySpikes.Spike;
import io.dotkv.redis.monitor.SlowCommands;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code SLOWLOG}, {@code COMMANDLOG} and {@code LATENCY}. What shows keys or changes something is for administrators.
 */
record TimingCommands(SlowCommands slow, LatencySpikes spikes, CommandStatistics statistics) {

    private static final int MAX_NAMES = 1_024;

    /** The only event of {@code LATENCY}. */
    private static final Bytes EVENT = Bytes.utf8("command");

    Subcommands slowlog() {
        Subcommands all = new Subcommands("slowlog");
        all.addForSession("LEN", 0, 0, (_, _) -> Reply.of(slow.size()));
        all.addForAdmin(
                "GET [<count>]", 0, 1, (_, words) -> newest(words.isEmpty() ? Argument.of(10) : words.getFirst()));
        all.addForAdmin("RESET", 0, 0, (_, _) -> reset());
        return all;
    }

    Subcommands commandlog() {
        Subcommands all = new Subcommands("commandlog");
        all.addForSession("LEN SLOW", 1, 1, (_, words) -> ofSlowLog(words, () -> Reply.of(slow.size())));
        all.addForAdmin("GET <count> SLOW", 2, 2, (_, words) -> ofSlowLog(words, () -> newest(words.getFirst())));
        all.addForAdmin("RESET SLOW", 1, 1, (_, words) -> ofSlowLog(words, this::reset));
        return all;
    }

    /** The last word names the log. Those of large requests and replies would have to measure every command. */
    private static Reply ofSlowLog(List<Bytes> words, Supplier<Reply> answer) {
        CommandException.unless(
                Argument.option(words.getLast()).equals("slow"),
                "ERR only the type slow is logged. Use MONITOR to see large requests, and MEMORY USAGE to find large keys.");
        return answer.get();
    }

    private Reply newest(Bytes word) {
        long count = Argument.integer(word, -1, "ERR count should be greater than or equal to -1");
        return Reply.array(slow.newest(count < 0 ? Long.MAX_VALUE : count));
    }

    private Reply reset() {
        slow.reset();
        return Reply.OK;
    }

    Subcommands latency() {
        Subcommands all = new Subcommands("latency");
        all.add(
                "LATEST",
                0,
                0,
                (_, _) -> Reply.array(spikes.history().reversed().stream()
                        .limit(1)
                        .map(last -> Reply.array(List.of(
                                Reply.of(EVENT),
                                Reply.of(last.second()),
                                Reply.of(last.millis()),
                                Reply.of(spikes.worstMillis()))))
                        .toList()));
        all.add(
                "HISTORY <event>",
                1,
                1,
                (_, events) -> Reply.array(spikes.history().stream()
                        .filter(_ -> events.contains(EVENT))
                        .map(spike -> Reply.array(List.of(Reply.of(spike.second()), Reply.of(spike.millis()))))
                        .toList()));
        all.add("HISTOGRAM [<command> ...]", 0, MAX_NAMES, (_, names) -> histograms(names));
        all.add("DOCTOR", 0, 0, (_, _) -> Reply.text(summary()));
        all.addForAdmin(
                "RESET [<event> ...]",
                0,
                MAX_NAMES,
                (_, events) -> Reply.of((events.isEmpty() || events.contains(EVENT)) && spikes.reset()));
        return all;
    }

    private Reply histograms(List<Bytes> names) {
        Set<String> asked = names.stream().map(Argument::option).collect(Collectors.toSet());
        Map<String, Reply> found = new LinkedHashMap<>();
        for (CommandStatistics.Calls calls : statistics.calls()) {
            if (calls.count() > 0 && (asked.isEmpty() || asked.contains(calls.name()))) {
                List<Reply> buckets = new ArrayList<>();
                calls.upToMicros()
                        .forEach((micros, count) -> Collections.addAll(buckets, Reply.of(micros), Reply.of(count)));
                found.put(
                        calls.name(),
                        new Reply.Items(
                                Reply.Shape.MAP,
                                List.of(
                                        Reply.text("calls"),
                                        Reply.of(calls.count()),
                                        Reply.text("histogram_usec"),
                                        new Reply.Items(Reply.Shape.MAP, buckets))));
            }
        }
        return ConnectionCommands.mapOf(found);
    }

    private String summary() {
        List<Spike> history = spikes.history();
        if (history.isEmpty()) {
            return spikes.thresholdMillis() == 0
                    ? "No spikes are recorded. Switch that on with CONFIG SET latency-monitor-threshold <milliseconds>.\n"
                    : "No command has taken " + spikes.thresholdMillis() + " ms or more.\n";
        }
        return "command: " + history.size() + " spikes since "
                + Instant.ofEpochSecond(history.getFirst().second()) + ". The worst has taken " + spikes.worstMillis()
                + " ms. SLOWLOG GET names the slow commands.\n";
    }
}
