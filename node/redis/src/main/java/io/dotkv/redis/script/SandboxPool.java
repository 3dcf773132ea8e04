package io.dotkv.redis.script;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sandboxes that have a snapshot of a compiled script. Each serves one script of one user. Their memory is bounded,
 * whether they run or not, and the sandbox that has been idle longest makes room for a new one. Any thread.
 */
final class SandboxPool {

    private final long maxBytes;
    private final IdentityHashMap<Sandbox, Long> bytesOfMembers = new IdentityHashMap<>();
    private final ListMultimap<ScriptName, Sandbox> idleByName = ArrayListMultimap.create();
    private final LinkedHashMap<Sandbox, ScriptName> idleByAge = new LinkedHashMap<>();
    private long heldBytes;

    SandboxPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** A sandbox as it was at its snapshot, or null if none is idle. */
    synchronized @Nullable Sandbox take(ScriptName name) {
        List<Sandbox> idle = idleByName.get(name);
        if (idle.isEmpty()) {
            return null;
        }
        Sandbox sandbox = idle.removeLast();
        idleByAge.remove(sandbox);
        return sandbox;
    }

    /** Takes the snapshot of a sandbox that has just compiled its script, if there is room. */
    synchronized void admit(Sandbox sandbox) {
        LuaHeap heap = sandbox.heap();
        long bytes = heap.bytesWithSnapshot();
        if (!heap.hasSpilled() && shrinkTo(maxBytes - bytes)) {
            heap.snapshot();
            bytesOfMembers.put(sandbox, bytes);
            heldBytes += bytes;
        } else {
            heap.seal();
        }
    }

    /** Restores a sandbox after its run. One that was not admitted, or has spilled, is closed. */
    void giveBack(ScriptName name, Sandbox sandbox) {
        if (sandbox.heap().hasSpilled() || !isMember(sandbox)) {
            sandbox.close();
            forget(sandbox);
            return;
        }
        sandbox.restore();
        synchronized (this) {
            idleByName.put(name, sandbox);
            idleByAge.put(sandbox, name);
        }
    }

    /** Closes idle sandboxes until the pool has at most so many bytes. False if those that run have more. */
    synchronized boolean shrinkTo(long bytes) {
        while (heldBytes > bytes && !idleByAge.isEmpty()) {
            Map.Entry<Sandbox, ScriptName> oldest = idleByAge.pollFirstEntry();
            idleByName.remove(oldest.getValue(), oldest.getKey());
            oldest.getKey().close();
            forget(oldest.getKey());
        }
        return heldBytes <= bytes;
    }

    private synchronized boolean isMember(Sandbox sandbox) {
        return bytesOfMembers.containsKey(sandbox);
    }

    private synchronized void forget(Sandbox sandbox) {
        heldBytes -= Objects.requireNonNullElse(bytesOfMembers.remove(sandbox), 0L);
    }
}
