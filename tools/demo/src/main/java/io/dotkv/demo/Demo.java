package io.dotkv.demo;

import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.process.Child;
import io.dotkv.cli.api.process.Program;
import io.dotkv.cli.api.process.Readiness;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.demo.v1.DemoRegionLink;
import io.dotkv.proto.demo.v1.ProcessState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster of child processes on this machine: starts them, watches them, adds to them, and stops them. It starts
 * a node again only when it is told to.
 *
 * <p>Threading: {@link #start} and {@link #watch} are called from one thread, the rest from any. Each node is watched
 * by a thread of its own, because one that is paused does not answer.
 */
final class Demo {
    /** For up to three nodes. More take longer, because they share the processors. */
    private static final long START_SECONDS = 120;

    private static final long STOP_SECONDS = 10;
    private static final Duration LOOK = Duration.ofMillis(300);

    private final Console console;
    private final Program program;
    private final Path folder;
    private final List<String> nodeOptions;
    private final List<SupervisedNode> nodes = new CopyOnWriteArrayList<>();
    private final DemoLoad load = new DemoLoad(this::running);
    private final Optional<ProcessHandle> parent = ProcessHandle.current().parent();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile @Nullable DemoCuts cuts;
    private volatile @Nullable DemoCounter counter;
    private @Nullable ControlPort port;

    Demo(Console console, Program program, Path folder, List<String> nodeOptions) {
        this.nodeOptions = nodeOptions;
        this.console = console;
        this.program = program;
        this.folder = folder;
    }

    /**
     * Starts the nodes and waits until all serve; false, with the reason said, when one does not.
     *
     * @param delay is added to each round trip between two regions
     */
    boolean start(List<DemoNode> founders, Duration delay) throws IOException, InterruptedException {
        Map<SupervisedNode, Child> started = launch(founders, delay);
        long seconds = START_SECONDS * Math.ceilDiv(founders.size(), 3);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (Map.Entry<SupervisedNode, Child> entry : started.entrySet()) {
            DemoNode node = entry.getKey().plan();
            Child child = entry.getValue();
            if (!Readiness.await(child, node.listen(), deadline)) {
                String what = child.isAlive()
                        ? " did not serve within " + seconds + " s."
                        : " did not start: it " + child.ending() + ".";
                console.say(child.name() + what + " The end of its log, " + node.log() + ":");
                console.err().println(child.tail());
                return false;
            }
            entry.getKey().served();
        }
        return !started.isEmpty();
    }

    /** Nodes that an earlier demo has added in this folder hold data, so they start too. They may have left. */
    private synchronized Map<SupervisedNode, Child> launch(List<DemoNode> founders, Duration delay) throws IOException {
        Map<SupervisedNode, Child> started = new LinkedHashMap<>();
        if (stopping.getCount() > 0) {
            port = new ControlPort(new DemoControls(this));
            DemoRegions regions = DemoRegions.apart(delay);
            for (DemoNode founder : founders) {
                regions = regions.with(founder);
            }
            cuts = new DemoCuts(folder, port.link().with(regions));
            founders.forEach(node -> nodes.add(supervised(node)));
            for (SupervisedNode node : nodes) {
                started.put(node, node.launch());
            }
            while (nodes.size() < DemoNode.MOST && Files.exists(markOfAdded("n" + (nodes.size() + 1)))) {
                var _ = add();
            }
        }
        return started;
    }

    private Path markOfAdded(String name) {
        return folder.resolve(name + ".added");
    }

    /** Starts one more node. */
    synchronized DemoNode add() throws IOException {
        if (stopping.getCount() == 0) {
            throw new IOException("the demo is stopping");
        }
        SupervisedNode node = supervised(DemoNode.after(plans(), DemoNode::isTaken));
        Files.writeString(markOfAdded(node.plan().name()), "");
        // A connection keeps the delay with which it was opened, so the others learn the region first.
        cuts().change(regions -> regions.with(node.plan()), running());
        var _ = node.launch();
        nodes.add(node);
        follow(node);
        return node.plan();
    }

    private SupervisedNode supervised(DemoNode node) {
        return new SupervisedNode(node, program, () -> arguments(node), this::report);
    }

    private List<String> arguments(DemoNode node) {
        List<String> arguments =
                new ArrayList<>(node.arguments(plans(), ProcessHandle.current().pid()));
        arguments.addAll(List.of("--demo-link", cuts().file().toString()));
        arguments.addAll(nodeOptions);
        return arguments;
    }

    List<SupervisedNode> nodes() {
        return List.copyOf(nodes);
    }

    private List<DemoNode> plans() {
        return nodes.stream().map(SupervisedNode::plan).toList();
    }

    private List<Endpoint> running() {
        return running(_ -> true);
    }

    private List<Endpoint> running(Predicate<DemoNode> wanted) {
        return nodes.stream()
                .filter(node -> wanted.test(node.plan()))
                .filter(node -> node.state() == ProcessState.PROCESS_STATE_RUNNING)
                .map(node -> node.plan().listen())
                .toList();
    }

    DemoLoad load() {
        return load;
    }

    /** Each region has its own homes, so the clients of a counter stay in one. */
    void startCounter() {
        String region = nodes.getFirst().plan().region();
        counter = DemoCounter.start(region, () -> running(node -> node.region().equals(region)));
    }

    /** The latest counter, also if it has stopped. */
    Optional<DemoCounter> counter() {
        return Optional.ofNullable(counter);
    }

    private DemoCuts cuts() {
        return Objects.requireNonNull(cuts);
    }

    boolean isCutOff(SupervisedNode node) {
        return cuts().isCutOff(node.plan());
    }

    void cutOff(SupervisedNode node, boolean isCut) throws IOException {
        cuts().set(node.plan(), isCut, running());
        report(node.plan().name() + (isCut ? " is cut off from the other nodes." : " is connected again."));
    }

    List<DemoRegionLink> links() {
        return cuts().regions().links();
    }

    void cutLink(List<String> two, boolean isCut) throws IOException {
        cuts().change(regions -> regions.withCut(Set.copyOf(two), isCut), running());
        report("The link between " + String.join(" and ", two) + (isCut ? " is cut." : " is healed."));
    }

    void report(String news) {
        console.out().println(news);
        console.out().flush();
    }

    /** Reports nodes that end and come back, until the demonstration is stopped or its parent goes. */
    void watch() {
        founders().forEach(this::follow);
        while (goesOn()) {
            if (parent.isPresent() && !parent.get().isAlive()) {
                return;
            }
        }
    }

    /** The nodes that {@link #start} has waited for. */
    List<SupervisedNode> founders() {
        return nodes.stream().filter(node -> !node.plan().isAdded()).toList();
    }

    private void follow(SupervisedNode node) {
        Thread.ofPlatform().daemon().name("demo-" + node.plan().name()).start(() -> {
            while (goesOn()) {
                node.look();
            }
        });
    }

    /** Waits a moment. */
    private boolean goesOn() {
        return !Uninterruptibles.awaitUninterruptibly(stopping, LOOK);
    }

    /**
     * Stops every child, and every node that a person started again by the printed command: asks first, kills after a
     * while.
     */
    synchronized void stop() {
        stopping.countDown();
        load.stop();
        counter().ifPresent(DemoCounter::stop);
        List<ProcessHandle> own =
                nodes.stream().flatMap(node -> node.release().stream()).toList();
        List<ProcessHandle> all = Stream.concat(own.stream(), Processes.ofThisDemo().stream())
                .distinct()
                .toList();
        all.forEach(ProcessHandle::destroy);
        try {
            Processes.signal("CONT", all);
        } catch (IOException | InterruptedException ended) {
            // A node may have ended already. One that stays paused is killed below.
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        all.forEach(node -> Child.awaitStop(node, deadline));
        if (port != null) {
            port.close();
        }
        if (cuts != null) {
            cuts.delete();
        }
    }
}
