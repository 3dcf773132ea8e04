package io.dotkv.demo;

import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_PAUSED;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_RUNNING;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_STARTING;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_STOPPED;

import io.dotkv.proto.demo.v1.ControlDemoRequest;
import io.dotkv.proto.demo.v1.DemoAction;
import io.dotkv.proto.demo.v1.DemoProcess;
import io.dotkv.proto.demo.v1.DemoStatus;
import io.dotkv.proto.demo.v1.ProcessState;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which action fits which state of a demo. Pure functions. */
final class DemoRules {
    private static final Set<DemoAction> ON_A_NODE =
            EnumSet.range(DemoAction.DEMO_ACTION_KILL, DemoAction.DEMO_ACTION_RESTART);
    private static final Map<DemoAction, ProcessState> SILENCED = Map.of(
            DemoAction.DEMO_ACTION_KILL, PROCESS_STATE_STOPPED,
            DemoAction.DEMO_ACTION_PAUSE, PROCESS_STATE_PAUSED,
            DemoAction.DEMO_ACTION_RESTART, PROCESS_STATE_STARTING);

    private DemoRules() {}

    /** A node with the actions that fit it. */
    static DemoProcess describe(DemoNode node, ProcessState state, boolean isCutOff) {
        DemoProcess process = DemoProcess.newBuilder()
                .setName(node.name())
                .setConsoleUrl(node.consoleUrl())
                .setState(state)
                .setCutOff(isCutOff)
                .setRegion(node.region())
                .build();
        return process.toBuilder()
                .addAllActions(ON_A_NODE.stream()
                        .filter(action -> check(action, process).isOk())
                        .toList())
                .build();
    }

    /** OK, or why the request is refused. */
    static Status check(ControlDemoRequest request, DemoStatus demo) {
        DemoAction action = request.getAction();
        boolean isOnLink = action == DemoAction.DEMO_ACTION_CUT_LINK || action == DemoAction.DEMO_ACTION_HEAL_LINK;
        if (!isOnLink && request.getRegionsCount() > 0) {
            return Status.INVALID_ARGUMENT.withDescription(action + " takes no regions");
        }
        if (ON_A_NODE.contains(action)) {
            return checkOnNode(request, demo);
        }
        if (action == DemoAction.DEMO_ACTION_UNSPECIFIED || action == DemoAction.UNRECOGNIZED) {
            return Status.INVALID_ARGUMENT.withDescription("the action is missing or unknown");
        }
        if (!request.getNode().isEmpty()) {
            return Status.INVALID_ARGUMENT.withDescription(action + " takes no node");
        }
        if (isOnLink) {
            return checkOnLink(request, demo);
        }
        if (action == DemoAction.DEMO_ACTION_ADD_NODE) {
            return require(demo.getCanAddNode(), "a demo has at most " + DemoNode.MOST + " nodes");
        }
        if (action == DemoAction.DEMO_ACTION_START_COUNTER) {
            return require(!demo.getCounter().getRunning(), "the counter is on already");
        }
        if (action == DemoAction.DEMO_ACTION_STOP_COUNTER) {
            return require(demo.getCounter().getRunning(), "the counter is off already");
        }
        return action == DemoAction.DEMO_ACTION_START_LOAD
                ? require(!demo.getLoadRunning(), "the load is on already")
                : require(demo.getLoadRunning(), "the load is off already");
    }

    private static Status checkOnLink(ControlDemoRequest request, DemoStatus demo) {
        if (demo.getLinksCount() == 0) {
            return Status.NOT_FOUND.withDescription("the demo has no regions; start it with --regions 2");
        }
        Set<String> two = Set.copyOf(request.getRegionsList());
        if (request.getRegionsCount() != 2 || two.size() != 2) {
            return Status.INVALID_ARGUMENT.withDescription(request.getAction() + " needs two different regions");
        }
        String is = "the link between " + String.join(" and ", request.getRegionsList()) + " is ";
        String names = demo.getNodesList().stream()
                .map(DemoProcess::getRegion)
                .distinct()
                .collect(Collectors.joining(", "));
        return demo.getLinksList().stream()
                .filter(link -> link.getRegionsList().containsAll(two))
                .findFirst()
                .map(link -> request.getAction() == DemoAction.DEMO_ACTION_CUT_LINK
                        ? require(!link.getCut(), is + "cut already")
                        : require(link.getCut(), is + "not cut"))
                .orElseGet(
                        () -> Status.NOT_FOUND.withDescription("the demo has no such link; its regions are " + names));
    }

    private static Status checkOnNode(ControlDemoRequest request, DemoStatus demo) {
        String names = demo.getNodesList().stream().map(DemoProcess::getName).collect(Collectors.joining(", "));
        if (request.getNode().isEmpty()) {
            return Status.INVALID_ARGUMENT.withDescription(request.getAction() + " needs a node, one of " + names);
        }
        return demo.getNodesList().stream()
                .filter(node -> node.getName().equals(request.getNode()))
                .findFirst()
                .map(node -> check(request.getAction(), node))
                .orElseGet(() -> Status.NOT_FOUND.withDescription("the demo has no such node, only " + names));
    }

    private static Status check(DemoAction action, DemoProcess node) {
        ProcessState state = node.getState();
        String is = node.getName() + " is "
                + state.name().substring("PROCESS_STATE_".length()).toLowerCase(Locale.ROOT);
        return switch (action) {
            case DEMO_ACTION_KILL -> require(state != PROCESS_STATE_STOPPED, is + " already");
            case DEMO_ACTION_PAUSE ->
                require(state == PROCESS_STATE_RUNNING, is + "; only a running node can be paused");
            case DEMO_ACTION_RESUME ->
                require(state == PROCESS_STATE_PAUSED, is + "; only a paused node can be resumed");
            case DEMO_ACTION_CUT_OFF -> require(!node.getCutOff(), node.getName() + " is cut off already");
            case DEMO_ACTION_RECONNECT -> require(node.getCutOff(), node.getName() + " is not cut off");
            case DEMO_ACTION_RESTART -> Status.OK;
            case DEMO_ACTION_ADD_NODE,
                    DEMO_ACTION_START_LOAD,
                    DEMO_ACTION_STOP_LOAD,
                    DEMO_ACTION_START_COUNTER,
                    DEMO_ACTION_STOP_COUNTER,
                    DEMO_ACTION_CUT_LINK,
                    DEMO_ACTION_HEAL_LINK,
                    DEMO_ACTION_UNSPECIFIED,
                    UNRECOGNIZED -> throw new IllegalArgumentException(action + " is no action on a node");
        };
    }

    private static Status require(boolean fits, String otherwise) {
        return fits ? Status.OK : Status.FAILED_PRECONDITION.withDescription(otherwise);
    }

    /** The state in which the action leaves a node, if the node cannot answer then. */
    static Optional<ProcessState> silencedBy(DemoAction action) {
        return Optional.ofNullable(SILENCED.get(action));
    }
}
