package io.dotkv.cli.strict;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.ConditionalCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.KeptLease;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.UnlockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv lease}. */
@Command(
        name = "lease",
        description = {
            "Manages a lease and its locks step by step. dotkv lock does all steps around a command.",
            "grant              prints the id of a new lease",
            "keep-alive ID      begins its time again",
            "lock ID NAME       gets a lock, and prints the fencing token",
            "unlock ID NAME     frees the lock",
            "revoke ID          ends the lease and frees all its locks"
        })
public final class LeaseCommand extends ConditionalCommand {
    @Parameters(
            arity = "1..3",
            paramLabel = "ACTION [ID [NAME]]",
            hideParamSyntax = true,
            description = "One of the above.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--ttl", paramLabel = "TIME", description = "For grant: the time of the lease. Default: 10s.")
    private Duration ttl = Duration.ofSeconds(10);

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws CallFailed {
        try (Client client = options.openClient()) {
            switch (words.getFirst() + "/" + (words.size() - 1)) {
                case "grant/0" -> console.out().println(KeptLease.grant(client, ttl));
                case "keep-alive/1" ->
                    client.repeat(
                            LockServiceGrpc.getKeepAliveMethod(),
                            KeepAliveRequest.newBuilder().setLease(words.get(1)).build());
                case "revoke/1" ->
                    client.repeat(
                            LockServiceGrpc.getRevokeMethod(),
                            RevokeRequest.newBuilder().setLease(words.get(1)).build());
                case "unlock/2" ->
                    client.repeat(
                            LockServiceGrpc.getUnlockMethod(),
                            UnlockRequest.newBuilder()
                                    .setLease(words.get(1))
                                    .setName(words.get(2))
                                    .build());
                case "lock/2" -> {
                    LockResponse response = client.repeat(
                            LockServiceGrpc.getLockMethod(),
                            LockRequest.newBuilder()
                                    .setLease(words.get(1))
                                    .setName(words.get(2))
                                    .build());
                    if (!response.getAcquired()) {
                        console.say(LockCommand.heldBy(response) + ".");
                        return ExitCode.CONDITION_FAILED;
                    }
                    console.out().println(response.getToken());
                }
                default ->
                    throw new UsageException("write grant, keep-alive ID, lock ID NAME, unlock ID NAME or revoke ID");
            }
        }
        return ExitCode.OK;
    }
}
