package io.dotkv.cli.node;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.NodeReport;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.node.v1.GetConfigRequest;
import io.dotkv.proto.node.v1.GetConfigResponse;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.SetConfigRequest;
import io.dotkv.proto.node.v1.SetConfigResponse;
import io.dotkv.proto.node.v1.Setting;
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
        abstract GetConfigResponse ask(Client client, Endpoint node) throws CallFailed;

        @Override
        public Integer call() throws CallFailed {
            List<GetConfigResponse> answers = new ArrayList<>();
            int exitCode = ExitCode.OK;
            try (Client client = options.openClient()) {
                if (all) {
                    exitCode = askAll(client, answers);
                } else {
                    answers.add(ask(client, options.only("without --all, node-config is for one node")));
                }
            }
            print(answers);
            return exitCode;
        }

        private int askAll(Client client, List<GetConfigResponse> answers) throws CallFailed {
            ClusterSurvey survey = new ClusterSurvey(client);
            survey.askEndpoints();
            int exitCode = ExitCode.OK;
            for (NodeReport member : survey.lookAtMembers()) {
                if (member.own().isEmpty()) {
                    console.say(member.node() + " was skipped: it does not answer at " + member.at() + ".");
                    exitCode = ExitCode.of(RetryDecision.NOT_APPLIED);
                    continue;
                }
                try {
                    answers.add(ask(client, Endpoint.parse(member.at())));
                } catch (CallFailed failure) {
                    console.say(member.node() + ": " + failure.sentence());
                    exitCode = ExitCode.of(failure.verdict());
                }
            }
            return exitCode;
        }

        private void print(List<GetConfigResponse> answers) {
            switch (output.form()) {
                case JSON -> console.out().println(Json.of(Map.of("nodes", answers)));
                case RAW ->
                    answers.forEach(node -> node.getSettingsList()
                            .forEach(setting -> console.out().println(setting.getValue())));
                case TABLE -> {
                    Table table = new Table().row("NODE", "SETTING", "VALUE", "AT START", "MEANING");
                    for (GetConfigResponse node : answers) {
                        for (Setting setting : node.getSettingsList()) {
                            table.row(
                                    node.getNode(),
                                    setting.getName(),
                                    setting.getValue(),
                                    setting.getInitialValue(),
                                    setting.getDescription());
                        }
                    }
                    if (!answers.isEmpty()) {
                        table.printTo(console.out());
                    }
                }
            }
        }

        static GetConfigResponse only(Collection<String> names, String node, List<Setting> settings) {
            GetConfigResponse.Builder some = GetConfigResponse.newBuilder().setNode(node);
            for (String name : names) {
                some.addSettings(settings.stream()
                        .filter(setting -> setting.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new UsageException(
                                node + " has no live setting '" + name + "'; omit the name to list them")));
            }
            return some.build();
        }
    }

    @Command(name = "get", description = "Lists the settings that can be changed while a node runs.")
    static final class Show extends OfNodes {
        @Parameters(paramLabel = "NAME", description = "The settings to show. Default: all.")
        private List<String> names = new ArrayList<>();

        @Override
        GetConfigResponse ask(Client client, Endpoint node) throws CallFailed {
            GetConfigResponse config =
                    client.readAt(node, NodeServiceGrpc.getGetConfigMethod(), GetConfigRequest.getDefaultInstance());
            return names.isEmpty() ? config : only(names, config.getNode(), config.getSettingsList());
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
        GetConfigResponse ask(Client client, Endpoint node) throws CallFailed {
            SetConfigResponse config = client.readAt(
                    node,
                    NodeServiceGrpc.getSetConfigMethod(),
                    SetConfigRequest.newBuilder().putAllValues(values).build());
            return only(values.keySet(), config.getNode(), config.getSettingsList());
        }
    }
}
