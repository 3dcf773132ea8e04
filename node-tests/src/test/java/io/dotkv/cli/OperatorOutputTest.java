package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Repository;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the commands for operators send and print is promised to programs. {@code operator-output.txt} has it, for
 * answers in which every field is set.
 */
@Tag("integration")
class OperatorOutputTest {
    private static final List<String> SHOWING = List.of(
            "cluster nodes",
            "cluster layout",
            "cluster status",
            "cluster moves",
            "cluster plan",
            "cluster converge",
            "scrub",
            "node-config get",
            "node-config get --all",
            "security status",
            "security whoami",
            "user list",
            "role list",
            "token list",
            "cert revoked",
            "user create ann");
    private static final List<String> CHANGING = List.of(
            "cluster plan --join n2 --zone a --capacity 0 -o raw",
            "cluster plan --set n1 --capacity 2 -o raw",
            "cluster plan --replace n1=n2 -o raw",
            "cluster plan --remove-zone a -o raw",
            "cluster set n1 --zone b",
            "cluster remove --zone a",
            "cluster remove --zone a --force",
            "cluster remove n2 --force",
            "cluster rebalance --plan p --force",
            "cluster moves --max-mb-per-second 0 -o raw",
            "scrub -p 1,2 --mib-per-second 3 -o raw",
            "node-config set name=x",
            "user delete ann",
            "user limit ann --requests-per-second 1 --bytes-in-flight 2",
            "role grant ann read-write a/",
            "role revoke ann operate",
            "token revoke 0123",
            "token revoke a.b.c",
            "cert revoke 0A:0B --force",
            "cert revoke 0c --issuer cn=other",
            "cert unrevoke 0c",
            "cert revoke xyz",
            "cert revoke 1 --issuer x");

    @Test
    void requestsOutputAndExitCodesStay() throws IOException {
        StringBuilder seen = new StringBuilder();
        try (CannedNode node = new CannedNode()) {
            SHOWING.forEach(line -> seen.append(run(node, line)).append(run(node, line + " -o json")));
            CHANGING.forEach(line -> seen.append(run(node, line)));
        }
        assertThat(seen.toString())
                .isEqualTo(
                        Repository.text(Repository.ROOT.resolve("node-tests/src/test/resources/operator-output.txt")));
    }

    /** The widths of columns depend on the port. */
    private static String run(CannedNode node, String line) {
        List<String> words = new ArrayList<>(ShellWords.of(line));
        words.addAll(List.of("--endpoint", node.endpoint()));
        Run run = Run.of(words.toArray(String[]::new));
        String requests =
                node.requests.stream().map(request -> "> " + request + "\n").collect(Collectors.joining());
        node.requests.clear();
        return ("$ " + line + "\n" + requests + run.out() + run.err().replaceAll("(?m)^", "! ") + "= " + run.exitCode()
                        + "\n")
                .replace(node.endpoint(), "ADDRESS")
                .replaceAll("(?<=\\S) {2,}", "  ");
    }
}
