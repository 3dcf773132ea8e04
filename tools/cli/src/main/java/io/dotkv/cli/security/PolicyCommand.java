package io.dotkv.cli.security;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.GetPolicyRequest;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.UpdatePolicyResponse;
import io.dotkv.tls.Secrets;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** A command that reads or changes the access policy. */
public abstract class PolicyCommand extends WriteCommand {
    private static final Duration SPREAD = Duration.ofSeconds(3);

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    ClientOptions options = new ClientOptions();

    abstract void run(Client client) throws CallFailed, IOException;

    @Override
    public final Integer call() throws CallFailed, IOException {
        try (Client client = options.openClient()) {
            run(client);
        }
        return ExitCode.OK;
    }

    final boolean isJson() {
        return output.form() == Output.JSON;
    }

    final void show(MessageOrBuilder message, Table table) {
        if (isJson()) {
            console.out().println(Json.of(message));
        } else {
            table.printTo(console.out());
        }
    }

    public static Policy policy(Client client) throws CallFailed {
        return client.read(SecurityServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance())
                .getPolicy();
    }

    static Timestamp after(Duration time) {
        return Timestamps.fromSeconds(Instant.now().plus(time).getEpochSecond() + 1);
    }

    final void update(Client client, String done, Change.Builder change) throws CallFailed {
        update(client, done, UpdatePolicyRequest.newBuilder().addChanges(change));
    }

    final void update(Client client, String done, UpdatePolicyRequest.Builder request) throws CallFailed {
        UpdatePolicyResponse response = send(client, request);
        console.out().println(isJson() ? Json.of(response) : done);
    }

    /** Adds a token after other changes, and prints its secret with a suffix. */
    final void createToken(Client client, Token.Builder token, String suffix, Change.Builder... before)
            throws CallFailed {
        String secret = Secrets.create();
        String id = Secrets.id(token.setSha256(Secrets.hash(secret)).getSha256());
        UpdatePolicyRequest.Builder request = UpdatePolicyRequest.newBuilder();
        Stream.of(before).forEach(request::addChanges);
        var _ = send(client, request.addChanges(Change.newBuilder().setCreateToken(token)));
        console.out()
                .println(
                        isJson()
                                ? Json.of((Object) ImmutableMap.of("id", id, "token", secret + suffix))
                                : secret + suffix);
        console.say("The token has the id " + id + ". It cannot be shown again.");
    }

    private UpdatePolicyResponse send(Client client, UpdatePolicyRequest.Builder request) throws CallFailed {
        try {
            UpdatePolicyResponse response =
                    client.writeUntilKnown(SecurityServiceGrpc.getUpdatePolicyMethod(), request.build());
            awaitSpread(client, response.getRevision());
            return response;
        } catch (CallFailed failure) {
            if (failure.verdict() == RetryDecision.UNKNOWN_OUTCOME) {
                console.say(
                        "The change needs a majority of the cluster register, and may still take effect. See dotkv cluster status, and repeat the command.");
            } else if (failure.sentence().endsWith("a change is empty.")) {
                console.say(failure.endpoint() + " does not know this kind of change. Send it to an upgraded node.");
            }
            throw failure;
        }
    }

    /**
     * So the next command finds the change at any node, and the operator learns where a revocation does not hold yet.
     */
    private void awaitSpread(Client client, long revision) {
        try {
            ClusterSurvey survey = ClusterSurvey.of(client);
            long end = System.nanoTime() + SPREAD.toNanos();
            SecurityReport report = SecurityReport.of(survey);
            while (report.lags(revision) && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                report = SecurityReport.of(survey);
            }
            List<String> behind = report.notAt(revision);
            if (!behind.isEmpty()) {
                console.say("These nodes have not confirmed the change. They apply it when they reach the others: "
                        + String.join(", ", behind) + ".");
            }
        } catch (CallFailed failure) {
            console.say("The change is agreed, but the nodes could not be asked whether they apply it: "
                    + failure.sentence());
        }
    }
}
