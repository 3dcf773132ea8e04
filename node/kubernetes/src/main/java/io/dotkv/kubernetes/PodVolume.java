package io.dotkv.kubernetes;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.local.ClusterRecovery;
import io.dotkv.cluster.local.ClusterRecovery.Survivor;
import io.dotkv.cluster.system.FileClusterStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data folder of a pod, while no node runs on it. The folder of a departed member is refused for ever, but its name
 * can join again with an empty one. So such a folder is deleted if its own state shows that all was handed over, and
 * is otherwise renamed and kept.
 */
final class PodVolume {
    private static final Logger LOG = LoggerFactory.getLogger(PodVolume.class);

    private final Path data;
    private final Path handedOver;
    private final Path mark;

    /** @param data a folder in the volume, and not its root */
    PodVolume(Path data) {
        this.data = data.toAbsolutePath().normalize();
        this.handedOver = beside("handed-over");
        this.mark = this.data.resolve("handed-over");
    }

    boolean isEmpty() {
        return !Files.exists(data);
    }

    /** The zone that the member had at its last start. */
    Optional<String> zone() {
        return saved().flatMap(PodVolume::member)
                .map(member -> member.configured().zone());
    }

    /** A state that has the departure no longer tells what the member held. Without this mark, the folder is kept. */
    void markHandedOver() {
        try {
            Files.write(mark, new byte[0]);
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so the folder will be kept: {}", mark, e.toString());
        }
    }

    /** Takes the folder away if it has recorded the departure of its member. */
    void clearIfDeparted() throws IOException {
        deleteHandedOver();
        Optional<Survivor> saved = saved();
        Optional<DepartedMember> gone = saved.flatMap(own -> own.state().departure(own.node(), own.instance()));
        if (gone.isPresent()) {
            clear(gone.get(), saved.orElseThrow().state());
        } else {
            Files.deleteIfExists(mark);
        }
    }

    /**
     * The same if the node has stopped because a peer refused it as departed. It cannot record that, since peers tell
     * it nothing else.
     */
    void clearIfRefused(String whyStopped) throws IOException {
        Optional<Survivor> saved = saved();
        Optional<RegisteredMember> member = saved.flatMap(PodVolume::member);
        for (DepartedMember.How how : DepartedMember.How.values()) {
            Optional<DepartedMember> gone = member.map(
                            own -> new DepartedMember(own.node(), own.number(), own.instance(), how))
                    .filter(departure -> whyStopped.contains(ClusterMessages.of(departure)));
            if (gone.isPresent()) {
                clear(gone.get(), saved.orElseThrow().state());
            }
        }
    }

    private void clear(DepartedMember gone, ClusterState state) throws IOException {
        // A state without the member proves nothing: a forced leave can take it out of partitions that only it had.
        boolean wasFree = Files.exists(mark)
                || state.member(gone.node())
                        .filter(member -> member.instance().equals(gone.instance()) && state.isFreeToLeave(member))
                        .isPresent();
        if (wasFree && gone.how() == DepartedMember.How.LEFT) {
            // A crash must not leave a part of a data folder under its name.
            Files.move(data, handedOver, StandardCopyOption.ATOMIC_MOVE);
            deleteHandedOver();
            LOG.info("Node {} has handed all its data over and left, so {} was deleted.", gone.node(), data);
        } else {
            Path kept = Files.move(data, beside("departed-" + gone.instance()), StandardCopyOption.ATOMIC_MOVE);
            LOG.warn(
                    "Node {} is no member any more, and its folder does not show that all was handed over. The data is kept in {}.",
                    gone.node(),
                    kept);
        }
    }

    private void deleteHandedOver() throws IOException {
        if (Files.exists(handedOver)) {
            MoreFiles.deleteRecursively(handedOver, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private Path beside(String suffix) {
        return data.resolveSibling(data.getFileName() + "." + suffix);
    }

    private static Optional<RegisteredMember> member(Survivor own) {
        return own.state().member(own.node()).filter(member -> member.instance().equals(own.instance()));
    }

    private Optional<Survivor> saved() {
        try (FileClusterStore store = new FileClusterStore(data.resolve("cluster"), false)) {
            return Optional.of(new ClusterRecovery(store).survivor());
        } catch (IOException e) {
            LOG.debug("the folder has no member; if it is damaged, the start of the node says so", e);
            return Optional.empty();
        }
    }
}
