package io.dotkv.cli.node;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.node.NodeAdmin;
import io.dotkv.client.admin.node.NodeConfig;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.UnknownOutcomeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv node-config}. */
@Command(
        name = "node-config",
        description = "Shows and changes log levels, limits and deadlines of running nodes.",
        subcommands = {NodeConfigCommand.Show.class, NodeConfigCommand.Change.class})
public final class NodeConfigCommand implements Runnable {
    @Override
    public void run() {
        throw new UsageException("missing command: get or set");
    }

    /**
     * Calls one node or all, and prints their settings. A node that fails does not keep the others from being called.
     */
    abstract static class OfNodes extends ConsoleCommand {
        @Option(names = "--all", description = "All members of the cluster. Otherwise the one process at --endpoint.")
        private boolean all;

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private ClientOptions options = new ClientOptions();

        /** The settings to print. */
        abstract NodeConfig ask(NodeAdmin node);

        @Override
        public Integer call() {
            List<NodeConfig> answers = new ArrayList<>();
            int exitCode = ExitCode.OK;
            try (DotKv db = options.open()) {
                if (all) {
                    exitCode = askAll(db, answers);
                } else {
                    answers.add(ask(db.admin().node(options.only("without --all, node-config is for one node"))));
                }
            }
            print(answers);
            return exitCode;
        }

        private int askAll(DotKv db, List<NodeConfig> answers) {

            int exitCode = ExitCode.OK;
            for (NodeReport member : db.admin().cluster().nodes()) {
                if (member.view().isEmpty()) {
                    console.say(member.node() + " was skipped: it does not answer at " + member.address() + ".");
                    exitCode = ExitCode.UNAVAILABLE;
                    continue;
                }
                try {
                    answers.add(ask(db.admin().node(Endpoint.parse(member.address()))));
                } catch (DotKvException failure) {
                    console.say(member.node() + ": " + failure.getMessage());
                    exitCode = ExitCode.of(failure);
                }
            }
            return exitCode;
        }

        private void print(List<NodeConfig> answers) {
            switch (output.form()) {
                case JSON ->
                    console.out()
                            .println(Json.of(Map.of(
                                    "nodes", answers.stream().map(OfNodes::json).toList())));
                case RAW ->
                    answers.forEach(node ->
                            node.settings().forEach(setting -> console.out().println(setting.value())));
                case TABLE -> {
                    Table table = new Table().row("NODE", "SETTING", "VALUE", "AT START", "MEANING");
                    for (NodeConfig node : answers) {
                        for (NodeConfig.Setting setting : node.settings()) {
                            table.row(
                                    node.node(),
                                    setting.name(),
                                    setting.value(),
                                    setting.initialValue(),
                                    setting.description());
                        }
                    }
                    if (!answers.isEmpty()) {
                        table.printTo(console.out());
                    }
                }
            }
        }

        private static Fields json(NodeConfig config) {
            List<Fields> settings = config.settings().stream()
                    .map(setting -> new Fields()
                            .with("name", setting.name())
                            .with("value", setting.value())
                            .with("initialValue", setting.initialValue())
                            .with("description", setting.description()))
                    .toList();
            return new Fields().with("node", config.node()).with("settings", settings);
        }

        static NodeConfig only(Collection<String> names, NodeConfig config) {
            List<NodeConfig.Setting> some = new ArrayList<>();
            for (String name : names) {
                some.add(config.setting(name)
                        .orElseThrow(() -> new UsageException(
                                config.node() + " has no live setting '" + name + "'; omit the name to list them")));
            }
            return new NodeConfig(config.node(), some);
        }
    }

    @Command(name = "get", description = "Lists the settings that can be changed while a node runs.")
    static final class Show extends OfNodes {
        @Parameters(paramLabel = "NAME", description = "The settings to show. Default: all.")
        private List<String> names = new ArrayList<>();

        @Override
        NodeConfig ask(NodeAdmin node) {
            return names.isEmpty() ? node.config() : only(names, node.config());
        }
    }

    @Command(
            name = "set",
            description = {
                "Changes settings until the node restarts.",
                "A node changes all of them or none. One that does not answer may have changed them: "
                        + "repeat the command. To keep a value, also set the option of the same name."
            })
    static final class Change extends OfNodes {
        @Parameters(arity = "1..*", paramLabel = "NAME=VALUE", description = "The new values: log-level=debug.")
        private Map<String, String> values = new LinkedHashMap<>();

        @Override
        NodeConfig ask(NodeAdmin node) {
            try {
                return only(values.keySet(), node.configure(values));
            } catch (UnknownOutcomeException silent) {
                // The command has the exit codes of a read, since it does no harm to repeat it.
                throw new NotAppliedException(
                        String.valueOf(silent.getMessage()),
                        silent.code(),
                        silent.reason(),
                        silent.endpoint().orElse(null));
            }
        }
    }
}
