package io.dotkv.cluster.local;

import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.ClusterStore.Saved;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.register.RegisterNode;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.cluster.register.paxos.Recovery;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Creates a new cluster register on the disk of a stopped member, see {@link Recovery}. */
public final class ClusterRecovery {
    private final ClusterStore store;

    /** @param store the disk of the survivor */
    public ClusterRecovery(ClusterStore store) {
        this.store = store;
    }

    /** What the survivor knows: itself, and who accepts. */
    public record Survivor(NodeId node, String instance, ClusterState state) {}

    /**
     * What is on the disk.
     *
     * @throws IOException when there is nothing, or it is damaged; says so
     */
    public Survivor survivor() throws IOException {
        AcceptorId self = record().self();
        return new Survivor(self.node(), self.instance(), known().state());
    }

    /**
     * Makes that member the only acceptor.
     *
     * @param lost the members that will not come back; they are removed
     * @param life 64 random bits
     * @return the state that the cluster goes on from
     * @throws IllegalArgumentException with a sentence, when that makes no sense; nothing was changed then
     */
    public ClusterState recover(List<NodeId> lost, long life) throws IOException {
        Recovery recovery = Recovery.of(known(), record(), lost, life);
        store.save(Document.ACCEPTOR, Bytes.wrap(RegisterFormat.encode(recovery.record())));
        store.save(Document.AGREED, Bytes.wrap(RegisterFormat.encode(recovery.agreement())));
        return recovery.agreement().state();
    }

    private Accepted known() throws IOException {
        Optional<Accepted> agreed = load(Document.AGREED, RegisterFormat::decodeAccepted);
        return agreed.isPresent()
                ? agreed.get()
                : load(Document.MEMBERS, content -> DurableState.decode(Bytes.wrap(content)))
                        .flatMap(DurableState::formation)
                        .map(RegisterNode::first)
                        .orElseThrow(ClusterRecovery::nothing);
    }

    private AcceptorRecord record() throws IOException {
        return load(Document.ACCEPTOR, RegisterFormat::decodeRecord).orElseThrow(ClusterRecovery::nothing);
    }

    private <T> Optional<T> load(Document document, StateLoader.Form<T> form) throws IOException {
        Optional<Saved> saved = store.load(document);
        try {
            return saved.isEmpty()
                    ? Optional.empty()
                    : Optional.of(form.decode(saved.get().content().array()));
        } catch (NewerFormatException e) {
            throw StateLoader.ofNewerFormat(e);
        } catch (MalformedException e) {
            throw new IOException("The saved state of the cluster layer is damaged: " + e.getMessage(), e);
        }
    }

    private static IOException nothing() {
        return new IOException("There is no member of a cluster in this folder");
    }
}
