package io.dotkv.cli.keys;

import io.dotkv.cli.api.LevelOption;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Consistency;
import picocli.CommandLine.Mixin;

/** The options of commands that read or write keys and print an answer. */
public final class CallOptions {
    @Mixin
    private LevelOption level = new LevelOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions client = new ClientOptions();

    public Consistency consistency() {
        return level.message();
    }

    public Output form() {
        return output.form();
    }

    public Client openClient() {
        return client.openClient();
    }
}
