package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.replication.api.StorageDirectory;
import io.dotkv.storage.api.Storage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The clients of one process for the storages of other members, at the addresses that it knows of them. */
final class SimulatedDirectory implements StorageDirectory {
    private final NodeId caller;
    private final SimulationContext context;
    private final NodeProcess process;
    private final Map<Target, Storage> storages = new LinkedHashMap<>();

    private record Target(NodeIdentity node, String address) {}

    SimulatedDirectory(NodeId caller, SimulationContext context, NodeProcess process) {
        this.caller = caller;
        this.context = context;
        this.process = process;
    }

    @Override
    public Optional<Storage> storageOf(String clusterId, Member member) {
        NodeIdentity node = new NodeIdentity(clusterId, member.node().name());
        return member.addresses()
                .storage()
                .map(address -> storages.computeIfAbsent(new Target(node, address), this::connect));
    }

    private Storage connect(Target target) {
        FaultHooks hooks = context.fittings();
        Storage storage = new SimulatedStorage(context.network(), process, hooks.meant(target.node), target.address);
        return hooks.client(caller, new NodeId(target.node.node()), storage);
    }

    @Override
    public void keepOnly(List<Storage> used) {
        storages.values().stream().filter(storage -> !used.contains(storage)).forEach(Storage::close);
        storages.values().retainAll(used);
    }
}
