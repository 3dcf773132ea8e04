package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.redis.database.DeclaredCaches;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Takes from the directives of a Redis or a Sentinel what matters for a move. As in Redis, the last value counts. */
final class ConfigRules {

    /** Names of other versions, which {@code CONFIG REWRITE} of Valkey writes too. */
    private static final Map<String, String> ALIASES = Map.of(
            "lua-time-limit", "busy-reply-threshold",
            "commandlog-execution-slower-than", "slowlog-log-slower-than",
            "commandlog-slow-execution-max-len", "slowlog-max-len");

    private final RedisUsage usage;
    private boolean hasPassword;
    private boolean hasLogins;
    private boolean listsUsers;
    private boolean hasAclFile;

    ConfigRules(RedisUsage usage) {
        this.usage = usage;
    }

    /** @throws UsageException if Redis would refuse a value that matters here */
    void take(ConfigLine line) {
        List<String> values = line.values();
        switch (line.name()) {
            case "loadmodule" ->
                new CommandRules(usage).module(values.getFirst().replaceAll(".*[/\\\\]", ""));
            case "requirepass" -> hasPassword = !values.getFirst().isEmpty();
            case "aclfile" -> hasAclFile = !values.getFirst().isEmpty();
            case "user" -> {
                listsUsers = true;
                hasLogins |= needsLogin(values.getFirst(), values.subList(1, values.size()));
            }
            case "sentinel" -> takeOfSentinel(line);
            case "rename-command" -> {
                if (!values.getLast().isEmpty()) {
                    note(line.place() + " renames a command. DotKV knows only the usual name.");
                }
            }
            default -> {
                String name = ALIASES.getOrDefault(line.name(), line.name());
                if (NodeAdvice.PARAMETERS.containsKey(name)) {
                    set(name, line);
                }
            }
        }
    }

    /** Called after the last line. */
    void finish() {
        if (hasPassword || hasLogins) {
            usage.parameters.put(NodeAdvice.LOGIN, "yes");
        } else if (hasAclFile && !listsUsers) {
            note("the users are in an aclfile, which was not read. Name it with a further --config.");
        }
    }

    /**
     * {@code CONFIG REWRITE} writes the default user also if that needs no password. A later rule undoes an earlier
     * one.
     */
    private static boolean needsLogin(String user, List<String> rules) {
        boolean isOn = false;
        boolean isOpen = false;
        for (String rule : rules) {
            String lower = rule.toLowerCase(Locale.ROOT);
            isOn = lower.equals("on") || (isOn && !lower.matches("off|reset"));
            isOpen = lower.equals("nopass") || (isOpen && !lower.matches("(?s)[>#].*|resetpass|reset"));
        }
        return user.equals("default") ? !(isOn && isOpen) : isOn;
    }

    private void takeOfSentinel(ConfigLine line) {
        List<String> values = line.values();
        switch (values.size() < 2 ? "" : values.getFirst().toLowerCase(Locale.ROOT)) {
            case "monitor" -> {
                UsageException.refuse(
                        !values.get(1).matches("[^\\s,'\\p{Cntrl}]+"), line.place() + " has no valid name of a master");
                if (usage.masters.isEmpty()) {
                    note(
                            line.file() + " configures a Sentinel. Every node answers as one, so clients get the nodes'"
                                    + " Redis ports in place of the Sentinels. The settings of the master are in its own file.");
                }
                usage.masters.add(values.get(1));
            }
            case "auth-pass" -> hasLogins = true;
            case "notification-script", "client-reconfig-script" ->
                note(line.place() + " has a Sentinel run a script. Nodes run none.");
            default -> {}
        }
    }

    private void note(String sentence) {
        usage.notes.add(Topic.SETTING, sentence);
    }

    private void set(String name, ConfigLine line) {
        String value = line.onlyValue();
        String lower = value.toLowerCase(Locale.ROOT);
        Optional<String> valid = switch (name) {
            case NodeAdvice.SIZE -> DeclaredCaches.bytesOf(value).map(String::valueOf);
            case NodeAdvice.POLICY -> Optional.of(lower).filter(ConfigRules::isPolicy);
            case NodeAdvice.CLUSTER -> Optional.of(lower).filter(List.of("yes", "no")::contains);
            case NodeAdvice.EVENTS -> Optional.of(value).filter(letters -> letters.matches("[a-zA-Z$]*"));
            case NodeAdvice.SOCKET -> Optional.of(value);
            default -> Optional.of(value).filter(number -> number.matches("-?\\d{1,18}"));
        };
        usage.parameters.put(
                name, valid.orElseThrow(() -> new UsageException(line.place() + " has no valid value of " + name)));
    }

    /** Newer servers have policies that DotKV lacks. */
    private static boolean isPolicy(String name) {
        return EvictionPolicy.named(name).isPresent() || name.matches("(allkeys|volatile)-lrm");
    }
}
