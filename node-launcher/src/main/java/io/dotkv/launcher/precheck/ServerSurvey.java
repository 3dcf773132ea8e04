package io.dotkv.launcher.precheck;

import static io.dotkv.transfer.redis.SourceConnection.list;
import static io.dotkv.transfer.redis.SourceConnection.text;

import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.transfer.redis.LiveSizes;
import io.dotkv.transfer.redis.NotImported;
import io.dotkv.transfer.redis.Primaries;
import io.dotkv.transfer.redis.RedisAddress;
import io.dotkv.transfer.redis.SourceConnection;
import io.dotkv.transfer.redis.SourceStream;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Looks at a running Redis. It only reads. What the user may not see, or a hosted service hides, becomes a note. */
final class ServerSurvey {

    private static final Pattern CALLS = Pattern.compile("(?m)^cmdstat_(\\S+):calls=([1-9]\\d{0,17})");
    private static final Pattern CACHE = Pattern.compile("(?m)^maxmemory(?::(\\d{1,18})|_policy:(\\S+))");
    private static final Pattern USED = Pattern.compile("(?m)^used_memory:(\\d{1,18})");
    private static final Pattern SELECTED = Pattern.compile(" db=([1-9]\\d{0,8}) ");

    private final RedisAddress address;
    private final RedisUsage usage;
    private final PrecheckReport report;
    private final SortedMap<String, Long> calls = new TreeMap<>();
    private final SortedSet<String> modules = new TreeSet<>();
    private final SortedSet<String> libraries = new TreeSet<>();
    private final SortedSet<String> hidden = new TreeSet<>();
    private long maxmemory;

    ServerSurvey(RedisAddress address, RedisUsage usage, PrecheckReport report) {
        this.address = address;
        this.usage = usage;
        this.report = report;
    }

    void run() throws InterruptedException {
        Primaries servers = Primaries.find(address);
        SortedSet<Integer> databases =
                address.namesDatabase() ? new TreeSet<>(List.of(address.database())) : servers.databases();
        for (int primary = 0; primary < servers.count(); primary++) {
            try (SourceConnection server = servers.connect(primary, 0)) {
                ask(server);
            }
        }
        usage.parameters.put(NodeAdvice.CLUSTER, servers.isCluster() ? "yes" : "no");
        address.masterName().ifPresent(name -> usage.masters.add(name));
        CommandRules rules = new CommandRules(usage);
        calls.forEach(rules::called);
        usage.runsPrograms = calls.keySet().stream().anyMatch(RuleAdvice.PROGRAMS::contains);
        libraries.forEach(rules::library);
        modules.forEach(rules::module);
        hidden.forEach(what -> usage.notes.add(Topic.UNREADABLE, "the server does not tell " + what + "."));
        measure(servers, databases);
    }

    private void ask(SourceConnection server) {
        String statistics = server.info("commandstats");
        if (!statistics.contains("cmdstat_")) {
            hidden.add("which commands are in use");
        }
        CALLS.matcher(statistics)
                .results()
                .forEach(each -> calls.merge(each.group(1), Long.parseLong(each.group(2)), Long::sum));
        readList(server, "its modules", List.of("MODULE", "LIST"), module -> modules.add(text(module.get("name"))));
        readList(
                server,
                "its functions",
                List.of("FUNCTION", "LIST", "WITHCODE"),
                library -> libraries.add(text(library.get("library_code"))));
        try {
            SELECTED.matcher(text(server.call("CLIENT", "LIST")))
                    .results()
                    .map(each -> Integer.parseInt(each.group(1)))
                    .filter(number -> !address.namesDatabase() || number == address.database())
                    .forEach(usage.selected::add);
        } catch (NotImported _) {
            hidden.add("which databases its clients have selected");
        }
        readParameters(server);
    }

    /** A server that does not know the command has nothing to list. */
    private void readList(
            SourceConnection server, String what, List<String> command, Consumer<Map<String, Object>> reader) {
        try {
            list(server.call(command.toArray())).forEach(each -> reader.accept(SourceStream.facts(each)));
        } catch (NotImported error) {
            if (!String.valueOf(error.getMessage()).contains("unknown command")) {
                hidden.add(what);
            }
        }
    }

    /** It asks for each parameter by its name, so that it never gets a password. INFO has those of a cache too. */
    private void readParameters(SourceConnection server) {
        try {
            for (String name : NodeAdvice.PARAMETERS.keySet()) {
                SourceStream.facts(server.call("CONFIG", "GET", name))
                        .forEach((_, value) -> usage.parameters.put(name, text(value)));
            }
        } catch (NotImported _) {
            hidden.add("its settings, which --config can supply");
        }
        String memory = server.info("memory");
        USED.matcher(memory).results().forEach(found -> usage.usedMemoryBytes += Long.parseLong(found.group(1)));
        CACHE.matcher(memory).results().forEach(found -> {
            if (found.group(1) != null) {
                maxmemory += Long.parseLong(found.group(1));
                usage.parameters.put(NodeAdvice.SIZE, Long.toString(maxmemory));
            } else {
                usage.parameters.put(NodeAdvice.POLICY, found.group(2));
            }
        });
    }

    private void measure(Primaries servers, SortedSet<Integer> databases) throws InterruptedException {
        long expected = servers.keyCounts().stream()
                .flatMap(counts -> databases.stream().map(number -> counts.getOrDefault(number, 0L)))
                .mapToLong(Long::longValue)
                .sum();
        LiveSizes sizes = new LiveSizes(
                servers,
                key -> {
                    usage.add(key);
                    report.showProgress(usage::keys, expected);
                },
                (key, why) -> usage.obstacles.add(Topic.UNREADABLE, key, "cannot be read, " + why));
        for (int database : databases) {
            sizes.measure(database);
        }
        servers.requireUnchanged();
    }
}
