package io.dotkv.cli.keys;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.ExpireResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that change the expiry of a key. */
public abstract class ExpireCommand extends WriteCommand {
    private static final String BESIDE_WRITES = "It writes no value: a concurrent put or delete wins.";

    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            ExpireResponse response = client.write(
                    ReplicationServiceGrpc.getExpireMethod(),
                    request()
                            .setRawKey(key.bytes())
                            .setConsistency(options.consistency())
                            .build());
            switch (options.form()) {
                case JSON -> console.out().println(Json.of(response));
                case RAW -> {}
                case TABLE ->
                    new Table()
                            .row("changed", key.toString())
                            .row("on", String.join(", ", response.getAcknowledgedByList()))
                            .printTo(console.out());
            }
        }
        return ExitCode.OK;
    }

    abstract ExpireRequest.Builder request();

    /** {@code dotkv expire}. */
    @Command(
            name = "expire",
            description = {"Changes when a key expires.", BESIDE_WRITES})
    public static final class Change extends ExpireCommand {
        @Mixin
        private ExpiryOptions expiry = new ExpiryOptions();

        @Override
        ExpireRequest.Builder request() {
            UsageException.refuse(!expiry.isGiven(), "give --ttl or --expires-at; dotkv persist removes the expiry");
            ExpireRequest.Builder request = ExpireRequest.newBuilder();
            expiry.set(request::setTtl, request::setExpiresAt);
            return request;
        }
    }

    /** {@code dotkv persist}. */
    @Command(
            name = "persist",
            description = {"Removes the expiry of a key.", BESIDE_WRITES})
    public static final class Remove extends ExpireCommand {
        @Override
        ExpireRequest.Builder request() {
            return ExpireRequest.newBuilder();
        }
    }
}
