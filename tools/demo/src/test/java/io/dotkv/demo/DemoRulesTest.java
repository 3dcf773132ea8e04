package io.dotkv.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.proto.demo.v1.ControlDemoRequest;
import io.dotkv.proto.demo.v1.CounterStatus;
import io.dotkv.proto.demo.v1.DemoAction;
import io.dotkv.proto.demo.v1.DemoStatus;
import io.dotkv.proto.demo.v1.ProcessState;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemoRulesTest {
    private static final List<DemoNode> NODES = DemoCommand.plan(2, 3001, Path.of("/data"));

    @ParameterizedTest
    @CsvSource({
        "STARTING, false, KILL CUT_OFF RESTART",
        "RUNNING, false, KILL PAUSE CUT_OFF RESTART",
        "RUNNING, true, KILL PAUSE RECONNECT RESTART",
        "PAUSED, false, KILL RESUME CUT_OFF RESTART",
        "STOPPED, true, RECONNECT RESTART"
    })
    void aNodeListsTheActionsThatFitItsState(String state, boolean isCutOff, String actions) {
        assertThat(DemoRules.describe(NODES.getFirst(), ProcessState.valueOf("PROCESS_STATE_" + state), isCutOff)
                        .getActionsList())
                .map(action -> action.name().replace("DEMO_ACTION_", ""))
                .containsExactly(actions.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KILL        | n1 | OK                  |
            START_LOAD  | '' | OK                  |
            KILL        | n2 | FAILED_PRECONDITION | n2 is stopped already
            PAUSE       | n2 | FAILED_PRECONDITION | n2 is stopped; only a running node can be paused
            CUT_OFF     | n2 | FAILED_PRECONDITION | n2 is cut off already
            RECONNECT   | n1 | FAILED_PRECONDITION | n1 is not cut off
            STOP_LOAD   | '' | FAILED_PRECONDITION | the load is off already
            ADD_NODE    | '' | FAILED_PRECONDITION | a demo has at most 9 nodes
            KILL        | n3 | NOT_FOUND           | the demo has no such node, only n1, n2
            KILL        | '' | INVALID_ARGUMENT    | DEMO_ACTION_KILL needs a node, one of n1, n2
            ADD_NODE    | n3 | INVALID_ARGUMENT    | DEMO_ACTION_ADD_NODE takes no node
            UNSPECIFIED | n1 | INVALID_ARGUMENT    | the action is missing or unknown
            """)
    void aRequestThatDoesNotFitIsToldWhy(String action, String node, Status.Code code, String why) {
        DemoStatus demo = DemoStatus.newBuilder()
                .addNodes(DemoRules.describe(NODES.getFirst(), ProcessState.PROCESS_STATE_RUNNING, false))
                .addNodes(DemoRules.describe(NODES.getLast(), ProcessState.PROCESS_STATE_STOPPED, true))
                .build();
        ControlDemoRequest request = ControlDemoRequest.newBuilder()
                .setAction(DemoAction.valueOf("DEMO_ACTION_" + action))
                .setNode(node)
                .build();
        assertThat(DemoRules.check(request, demo))
                .extracting(Status::getCode, Status::getDescription)
                .containsExactly(code, why);
    }

    @ParameterizedTest
    @CsvSource({
        "START, false, OK",
        "START, true, FAILED_PRECONDITION",
        "STOP, true, OK",
        "STOP, false, FAILED_PRECONDITION"
    })
    void oneCounterRunsAtATime(String action, boolean isRunning, Status.Code code) {
        DemoStatus demo = DemoStatus.newBuilder()
                .setCounter(CounterStatus.newBuilder().setRunning(isRunning))
                .build();
        ControlDemoRequest request = ControlDemoRequest.newBuilder()
                .setAction(DemoAction.valueOf("DEMO_ACTION_" + action + "_COUNTER"))
                .build();
        assertThat(DemoRules.check(request, demo).getCode()).isEqualTo(code);
    }

    @Test
    void aCutSeversANodeFromAllOthersInBothDirections() {
        DemoLink link = new DemoLink(1, 1, "00", Set.of()).withCut(3002, true).withCut(3003, true);
        assertThat(link.severs(3001, 3002)).isTrue();
        assertThat(link.severs(3002, 3001)).isTrue();
        assertThat(link.severs(3002, 3003)).isTrue();
        assertThat(link.severs(3002, 3002)).isFalse();
        assertThat(link.severs(3001, 3004)).isFalse();
        assertThat(link.withCut(3002, false).severs(3001, 3002)).isFalse();
    }

    @Test
    void anAddedNodeTakesTheNextNameAndPortsThatAreFreeAndFormsNoCluster() throws IOException {
        List<DemoNode> all = new ArrayList<>(
                List.of(NODES.getFirst().with("--redis", 3003), NODES.getLast().with("--redis", 3004)));
        DemoNode added = DemoNode.after(all, port -> port == 3005);
        all.add(added);

        assertThat(added.consoleUrl()).isEqualTo("http://localhost:3006");
        assertThat(added.ports()).isEqualTo(Map.of("--redis", 3007));
        assertThat(added.arguments(all, 99))
                .containsSequence("--name", "n3")
                .containsSequence("--data", "/data/n3")
                .containsSequence("--expect", "2")
                .contains("--join-only");
        assertThatThrownBy(() -> DemoNode.after(all, _ -> true)).hasMessage("no port after 3006 is free");
    }
}
