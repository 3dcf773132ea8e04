package io.dotkv.cli.cluster;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Waits until a member has left. The member itself is asked while it answers, and then the others. One thread. */
final class DepartureWatch {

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
    int await(DotKv db, Endpoint leaving, List<MemberInfo> others) {
        List<Endpoint> members = Stream.concat(
                        Stream.of(leaving),
                        others.stream()
                                .map(member -> Endpoint.parse(member.addresses().cluster())))
                .toList();
        try {
            db.at(members).admin().cluster().watch(this::goesOn);
        } catch (DotKvException failure) {
            console.say("whether the node has left is not known; ask another one with \"dotkv cluster status\".");
            throw failure;
        }
        return exitCode.orElseThrow();
    }

    private boolean goesOn(ClusterInfo cluster) {
        cluster.departed().stream()
                .filter(departed -> departed.number() == number)
                .forEach(departed -> end(ExitCode.OK, departed.node() + " has left the cluster."));
        cluster.members().stream()
                .filter(member -> exitCode.isEmpty() && member.number().equals(OptionalInt.of(number)))
                .forEach(this::look);
        return exitCode.isEmpty();
    }

    private void look(MemberInfo member) {
        if (wasLeaving && !member.isLeaving()) {
            end(ExitCode.REFUSED, member.node() + " stays: its leave was cancelled.");
            return;
        }
        wasLeaving = member.isLeaving();
        String state = member.node() + " holds " + DisplayText.count(member.partitions(), "partition", "partitions")
                + (member.health() == MemberInfo.Health.ALIVE ? "." : ", and does not answer.")
                + LeaveReport.sentence(member).map(" "::concat).orElse("");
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
