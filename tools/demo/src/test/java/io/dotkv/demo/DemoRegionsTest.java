package io.dotkv.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.demo.v1.ControlDemoRequest;
import io.dotkv.proto.demo.v1.DemoAction;
import io.dotkv.proto.demo.v1.DemoStatus;
import io.dotkv.proto.demo.v1.ProcessState;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DemoRegionsTest {
    private static final Duration DELAY = Duration.ofMillis(80);

    /** 3001 and 3002 are in eu, 3003 in us, and 3004 in ap. The link between eu and us is cut. */
    private final List<DemoNode> nodes = new ArrayList<>();

    private DemoRegions regions = DemoRegions.apart(DELAY).withCut(Set.of("us", "eu"), true);

    DemoRegionsTest() {
        for (DemoNode node : DemoCommand.plan(4, 3001, Path.of("/data"))) {
            nodes.add(node.in(List.of("eu", "eu", "us", "ap").get(nodes.size())));
            regions = regions.with(nodes.getLast());
        }
    }

    @Test
    void aCutLinkSeversItsTwoRegionsAndNoOthers() {
        DemoLink link = new DemoLink(1, 1, "00", Set.of(), regions);
        assertThat(link.severs(3001, 3003)).isTrue();
        assertThat(link.severs(3003, 3002)).isTrue();
        assertThat(link.severs(3001, 3002)).isFalse();
        assertThat(link.severs(3003, 3004)).isFalse();
        assertThat(regions.withCut(Set.of("eu", "us"), false).severs(3001, 3003))
                .isFalse();
    }

    @Test
    void onlyConnectionsBetweenRegionsAreDelayed() {
        assertThat(regions.delayBetween(3001, 3004)).isEqualTo(DELAY);
        assertThat(regions.delayBetween(3001, 3002)).isZero();
        assertThat(regions.delayBetween(3001, 4000)).isZero();
    }

    @Test
    void nodesReadWhatTheDemoHasWritten(@TempDir Path folder) throws IOException {
        DemoLink link = new DemoLink(1, 1, "00", Set.of(3002), regions);
        link.write(folder.resolve("link"));
        assertThat(DemoLink.read(folder.resolve("link"))).isEqualTo(link);
    }

    @Test
    void anAddedNodeJoinsTheFirstOfTheSmallestRegions() throws IOException {
        assertThat(DemoNode.after(nodes, _ -> false).arguments(nodes, 99)).containsSequence("--region", "us");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HEAL_LINK  | us eu | OK                  |
            CUT_LINK   | ap eu | OK                  |
            CUT_LINK   | eu us | FAILED_PRECONDITION | the link between eu and us is cut already
            HEAL_LINK  | us ap | FAILED_PRECONDITION | the link between us and ap is not cut
            CUT_LINK   | eu sa | NOT_FOUND           | the demo has no such link; its regions are eu, us, ap
            CUT_LINK   | eu eu | INVALID_ARGUMENT    | DEMO_ACTION_CUT_LINK needs two different regions
            START_LOAD | eu us | INVALID_ARGUMENT    | DEMO_ACTION_START_LOAD takes no regions
            """)
    void aRequestForALinkThatDoesNotFitIsToldWhy(String action, String two, Status.Code code, String why) {
        DemoStatus.Builder demo = DemoStatus.newBuilder().addAllLinks(regions.links());
        nodes.forEach(node -> demo.addNodes(DemoRules.describe(node, ProcessState.PROCESS_STATE_RUNNING, false)));
        ControlDemoRequest request = ControlDemoRequest.newBuilder()
                .setAction(DemoAction.valueOf("DEMO_ACTION_" + action))
                .addAllRegions(List.of(two.split(" ", -1)))
                .build();
        assertThat(DemoRules.check(request, demo.build()))
                .extracting(Status::getCode, Status::getDescription)
                .containsExactly(code, why);
    }
}
