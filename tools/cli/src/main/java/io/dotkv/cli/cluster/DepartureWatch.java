package io.dotkv.cli.cluster;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Waits until a member has left. The member itself is asked while it answers, and then the others. One thread. */
final class DepartureWatch {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Console console;
    private final int number;
    private OptionalInt exitCode = OptionalInt.empty();
    private boolean wasLeaving;
    private String told = "";

    DepartureWatch(Console console, int number) {
        this.console = console;
        this.number = number;
    }

    /** Returns the exit code. Fails if no member answers. */
    int await(ClientOptions options, Endpoint leaving, GetClusterResponse before)
            throws CallFailed, InterruptedException {
        List<Endpoint> members = Stream.concat(
                        Stream.of(leaving),
                        before.getMembersList().stream()
                                .filter(member -> member.hasNumber() && member.getNumber() != number)
                                .map(member ->
                                        Endpoint.parse(member.getAddresses().getCluster())))
                .toList();
        try (Client client =
                new Client(members, options.timeout(), options.credentials().read())) {
            while (client.follow(
                            ClusterServiceGrpc.getWatchMethod(),
                            WatchRequest.getDefaultInstance(),
                            seen -> goesOn(seen.getCluster()))
                    .isPresent()) {
                Thread.sleep(PAUSE);
            }
        } catch (CallFailed failure) {
            console.say("whether the node has left is not known; ask another one with \"dotkv cluster status\".");
            throw failure;
        }
        return exitCode.orElseThrow();
    }

    private boolean goesOn(GetClusterResponse cluster) {
        cluster.getDepartedList().stream()
                .filter(departed -> departed.getNumber() == number)
                .forEach(departed -> end(ExitCode.OK, departed.getNode() + " has left the cluster."));
        cluster.getMembersList().stream()
                .filter(member -> exitCode.isEmpty() && member.hasNumber() && member.getNumber() == number)
                .forEach(this::look);
        return exitCode.isEmpty();
    }

    private void look(Member member) {
        if (wasLeaving && !member.getLeaving()) {
            end(ExitCode.REFUSED, member.getNode() + " stays: its leave was cancelled.");
            return;
        }
        wasLeaving = member.getLeaving();
        String state =
                member.getNode() + " holds " + DisplayText.count(member.getPartitions(), "partition", "partitions")
                        + (member.getHealth() == Health.ALIVE ? "." : ", and does not answer.");
        if (!state.equals(told)) {
            console.say(state);
            told = state;
        }
    }

    private void end(int code, String sentence) {
        exitCode = OptionalInt.of(code);
        console.say(sentence);
    }
}
