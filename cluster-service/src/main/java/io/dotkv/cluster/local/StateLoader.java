package io.dotkv.cluster.local;

import io.dotkv.cluster.api.ClusterPorts;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.ClusterStore.Saved;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.bootstrap.Promises;
import io.dotkv.cluster.register.boot.KeptGrants;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Restores the state of a node from its disk. The node's SWIM incarnation, the number by which gossip tells newer news
 * of the node from older, is raised and saved before it is used.
 *
 * <p>If the disk is a copy, such as a data folder that was put back from a backup, it may lack Paxos promises that the
 * original has made. The acceptor's <i>start number</i> is then raised and saved too, which tells other nodes that its
 * earlier answers no longer count.
 */
final class StateLoader {
    private static final int INSTANCE_BYTES = 16;

    private final NodeId self;
    private final ClusterPorts ports;

    StateLoader(NodeId self, ClusterPorts ports) {
        this.self = self;
        this.ports = ports;
    }

    interface Form<T> {
        T decode(byte[] content) throws MalformedException;
    }

    /**
     * What a node begins with.
     *
     * @param state the saved state, with its incarnation already raised for this start
     * @param agreed the saved agreed state, if there is one
     * @param acceptor the record of the node's acceptor, which is already on disk
     * @param grants the boot numbers that this node has handed out to other nodes from their reserves
     * @param life a random number that identifies this process
     */
    record Start(
            DurableState state, Optional<Accepted> agreed, AcceptorRecord acceptor, KeptGrants grants, long life) {}

    Start begin() throws IOException {
        Optional<Saved> members = ports.store().load(Document.MEMBERS);
        DurableState state = members.isEmpty()
                ? empty()
                : decoded(members.get(), content -> DurableState.decode(Bytes.wrap(content)))
                        .nextIncarnation();
        Optional<Saved> chosen = ports.store().load(Document.AGREED);
        if (members.isEmpty() && (chosen.isPresent() || hasPromised())) {
            throw damaged("its identity and its members are missing", null);
        }
        Optional<Accepted> agreed = chosen.isEmpty()
                ? Optional.empty()
                : Optional.of(decoded(chosen.get(), RegisterFormat::decodeAccepted));
        KeptGrants grants = grants();
        // The acceptor's record is saved before the members, so a crash cannot leave the members without it. If a start
        // finds only the members, the record was lost with its Paxos promises, and the start fails.
        AcceptorRecord acceptor = acceptor(state.instance(), members.isPresent());
        ports.store().save(Document.MEMBERS, state.encode());
        return new Start(state.with(SavedFormats.read(ports.store())), agreed, acceptor, grants, randomLong());
    }

    private KeptGrants grants() throws IOException {
        Optional<Saved> saved = ports.store().load(Document.GRANTS);
        if (saved.isEmpty()) {
            return KeptGrants.NONE;
        }
        KeptGrants grants = decoded(saved.get(), KeptGrants::decode);
        return saved.get().isCopy() ? grants.ofCopy() : grants;
    }

    private DurableState empty() {
        String instance = HexFormat.of().formatHex(ports.secureBytes().apply(INSTANCE_BYTES));
        return new DurableState(instance, 1, 0, Optional.empty(), Promises.NONE, List.of());
    }

    /**
     * Whether the disk has the record of an acceptor that has done anything. An empty record proves nothing, because a
     * new disk gets an empty record before the members are saved.
     */
    private boolean hasPromised() throws IOException {
        Optional<Saved> saved = ports.store().load(Document.ACCEPTOR);
        if (saved.isEmpty()) {
            return false;
        }
        AcceptorRecord record = decoded(saved.get(), RegisterFormat::decodeRecord);
        return !record.equals(AcceptorRecord.empty(record.self()));
    }

    private AcceptorRecord acceptor(String instance, boolean isOld) throws IOException {
        AcceptorId id = new AcceptorId(self, instance);
        Optional<Saved> saved = ports.store().load(Document.ACCEPTOR);
        if (saved.isEmpty() && isOld) {
            throw damaged("the record of its acceptor is missing", null);
        }
        if (saved.isPresent()) {
            AcceptorRecord record = decoded(saved.get(), RegisterFormat::decodeRecord);
            if (record.self().equals(id)) {
                return saved.get().isCopy() ? saved(record.nextStart(randomLong())) : record;
            }
        }
        return saved(AcceptorRecord.empty(id));
    }

    private AcceptorRecord saved(AcceptorRecord record) throws IOException {
        ports.store().save(Document.ACCEPTOR, Bytes.wrap(RegisterFormat.encode(record)));
        return record;
    }

    private long randomLong() {
        return ByteBuffer.wrap(ports.secureBytes().apply(Long.BYTES)).getLong();
    }

    private <T> T decoded(Saved saved, Form<T> form) throws IOException {
        try {
            return form.decode(saved.content().array());
        } catch (NewerFormatException e) {
            throw ofNewerFormat(e);
        } catch (MalformedException e) {
            throw damaged(String.valueOf(e.getMessage()), e);
        }
    }

    static IOException ofNewerFormat(NewerFormatException cause) {
        return new IOException(
                "The saved state of the cluster layer has a newer format: " + cause.getMessage() + ". "
                        + NewerFormatException.ADVICE,
                cause);
    }

    private IOException damaged(String why, @Nullable MalformedException cause) {
        return new IOException(
                "The saved state of the cluster layer of node " + self + " is damaged: " + why
                        + ". Nothing was changed. Do not restore an older copy of the file. Move the node's "
                        + "whole data folder away, and the node starts empty under its name and is refilled.",
                cause);
    }
}
