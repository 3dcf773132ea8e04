package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.redis.connection.CommandDocs;
import io.dotkv.redis.session.Alternatives;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the commands that DotKV lacks, among those that clients have sent and those in the source of functions. */
final class CommandRules {

    /** Commands of operators, replicas and Sentinels. An application rarely depends on them. */
    private static final Pattern OF_OPERATORS = Pattern.compile("(acl|config|latency|memory|module|cluster)\\|.*"
            + "|client\\|pause|bgrewriteaof|bgsave|save|shutdown|debug|failover|migrate|restore-asking|psync|sync");

    /** What only a Redis needs or leads its clients to send, and what DotKV answers in cluster mode. */
    private static final Pattern OF_PROTOCOL =
            Pattern.compile("replconf|asking|host:?|post|.*\\|help|cluster\\|(?!(get|count)keysinslot).*");

    private static final Pattern LIBRARY_NAME = Pattern.compile("\\A#!.*?name=(\\w+)");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*--.*$");
    private static final Pattern CALL = Pattern.compile(
            "\\b(?:redis|server)\\.p?call\\s*\\(\\s*['\"]([\\w.-]+)['\"](?:\\s*,\\s*['\"]([\\w-]+)['\"])?");
    private static final Pattern MISSING_IN_LUA =
            Pattern.compile("\\b(?:(?:redis|server)\\.(?:set_repl|acl_check_cmd)|coroutine\\.\\w+|string\\.dump)\\b");

    private final RedisUsage usage;

    CommandRules(RedisUsage usage) {
        this.usage = usage;
    }

    private static boolean isMissing(String name) {
        return !CommandDocs.has(name) && !OF_PROTOCOL.matcher(name).matches();
    }

    /** @param name in lower case, such as {@code acl|log} */
    void called(String name, long calls) {
        if (isMissing(name)) {
            String sentence = "DotKV lacks " + shown(name) + ", which was called "
                    + DisplayText.count(calls, "time", "times") + ".";
            (OF_OPERATORS.matcher(name).matches() ? usage.notes : usage.obstacles)
                    .add(Topic.COMMAND, Alternatives.appendedTo(sentence, name), Map.of("command", name));
        }
    }

    /** It sees only the commands whose names stand in the call itself. */
    void library(String source) {
        Matcher named = LIBRARY_NAME.matcher(source);
        String library = named.find() ? named.group(1) : "without a name";
        String code = COMMENT.matcher(source).replaceAll("");
        SortedSet<String> missing = new TreeSet<>();
        for (Matcher call = CALL.matcher(code); call.find(); ) {
            String command = call.group(1).toLowerCase(Locale.ROOT);
            String name = call.group(2) != null && CommandDocs.hasSubcommands(command)
                    ? command + "|" + call.group(2).toLowerCase(Locale.ROOT)
                    : command;
            if (isMissing(name)) {
                missing.add(shown(name));
            }
        }
        MISSING_IN_LUA.matcher(code).results().forEach(use -> missing.add(use.group()));
        missing.forEach(name -> usage.obstacles.add(
                Topic.FUNCTION, "DotKV lacks " + name + ", which the library " + library + " calls."));
    }

    /** Servers come with modules that nobody uses, so only their commands and keys are obstacles. */
    void module(String name) {
        if (!name.equals("lua")) {
            usage.notes.add(Topic.MODULE, "the module " + name + " is loaded, and DotKV has no modules.");
        }
    }

    private static String shown(String name) {
        return name.replace('|', ' ').toUpperCase(Locale.ROOT);
    }
}
