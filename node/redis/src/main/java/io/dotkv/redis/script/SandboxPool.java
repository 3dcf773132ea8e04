package io.dotkv.redis.script;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The sandboxes that have a snapshot of a compiled script. Each serves one script of one user. Their memory is bounded,
 * whether they run or not, and the sandbox that has been idle longest makes room for a new one. Any thread.
 */
final class SandboxPool {
    /** The room for a state with a short script, and what each byte of a script usually adds at most. */
    private static final int BASE_ROOM_BYTES = 448 << 10;

    private static final int ROOM_PER_SOURCE_BYTE = 12;
    private static final int MAX_ROOM_BYTES = 256 << 20;
    private static final int MAX_OUTGROWN = 1_024;

    /** A sandbox with more bytes takes longer to make than to wait for. */
    private static final long COSTLY_BYTES = 1 << 20;

    private final long maxBytes;
    private final IdentityHashMap<Sandbox, Long> bytesOfMembers = new IdentityHashMap<>();
    private final ListMultimap<ScriptName, Sandbox> membersByName = ArrayListMultimap.create();
    private final ListMultimap<ScriptName, Sandbox> idleByName = ArrayListMultimap.create();
    private final LinkedHashMap<Sandbox, ScriptName> idleByAge = new LinkedHashMap<>();
    private final ListMultimap<ScriptName, CompletableFuture<@Nullable Sandbox>> waiting = LinkedListMultimap.create();

    /** By the SHA-1 of a script whose state has outgrown its room, the room for its next sandbox. */
    private final LinkedHashMap<String, Integer> outgrown = new LinkedHashMap<>();

    private long heldBytes;
    private long compilations;

    SandboxPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Gives a sandbox as it was at its snapshot, or null if the run has to make one. If the costly sandboxes of a
     * script have half of the pool and all run, the result is the next one that is given back. The caller ends that
     * wait by completing the result with null.
     */
    synchronized CompletableFuture<@Nullable Sandbox> take(ScriptName name) {
        CompletableFuture<@Nullable Sandbox> taken = new CompletableFuture<>();
        List<Sandbox> idle = idleByName.get(name);
        if (!idle.isEmpty()) {
            idleByAge.remove(idle.getLast());
            taken.complete(idle.removeLast());
        } else if (hasItsShare(membersByName.get(name))) {
            waiting.get(name).removeIf(CompletableFuture::isDone);
            waiting.put(name, taken);
        } else {
            taken.complete(null);
        }
        return taken;
    }

    private boolean hasItsShare(List<Sandbox> members) {
        long bytes = members.isEmpty() ? 0 : Objects.requireNonNull(bytesOfMembers.get(members.getFirst()));
        return bytes > COSTLY_BYTES && (members.size() + 1) * bytes > maxBytes / 2;
    }

    /** The room of the {@link LuaHeap} for a new sandbox. */
    synchronized int roomFor(LuaScript script) {
        long room = outgrown.getOrDefault(
                script.sha(),
                BASE_ROOM_BYTES + ROOM_PER_SOURCE_BYTE * script.source().length());
        long most = Math.clamp(LuaHeap.roomWithin(maxBytes), BASE_ROOM_BYTES, MAX_ROOM_BYTES);
        return (int) Math.min(room, most);
    }

    /** Takes the snapshot of a sandbox that has just compiled its script, if there is room. */
    synchronized void admit(ScriptName name, LuaScript script, Sandbox sandbox) {
        LuaHeap heap = sandbox.heap();
        long bytes = heap.bytesWithSnapshot();
        compilations++;
        if (heap.hasSpilled()) {
            outgrown.putLast(script.sha(), 4 * roomFor(script));
            if (outgrown.size() > MAX_OUTGROWN) {
                outgrown.pollFirstEntry();
            }
        } else if (shrinkTo(maxBytes - bytes)) {
            heap.snapshot();
            bytesOfMembers.put(sandbox, bytes);
            membersByName.put(name, sandbox);
            heldBytes += bytes;
            return;
        }
        heap.seal();
    }

    /** Restores a sandbox after its run. One that was not admitted is closed. */
    void giveBack(ScriptName name, Sandbox sandbox) {
        if (!isMember(sandbox)) {
            sandbox.close();
            return;
        }
        sandbox.restore();
        CompletableFuture<@Nullable Sandbox> next;
        do {
            next = nextWaiterOrIdle(name, sandbox);
        } while (next != null && !next.complete(sandbox));
    }

    /** The run that has waited longest. If there is none, the sandbox becomes idle. */
    private synchronized @Nullable CompletableFuture<@Nullable Sandbox> nextWaiterOrIdle(
            ScriptName name, Sandbox sandbox) {
        if (waiting.containsKey(name)) {
            return waiting.get(name).removeFirst();
        }
        idleByName.put(name, sandbox);
        idleByAge.put(sandbox, name);
        return null;
    }

    /** Closes idle sandboxes until the pool has at most so many bytes. False if those that run have more. */
    synchronized boolean shrinkTo(long bytes) {
        while (heldBytes > bytes && !idleByAge.isEmpty()) {
            Map.Entry<Sandbox, ScriptName> oldest = idleByAge.pollFirstEntry();
            idleByName.remove(oldest.getValue(), oldest.getKey());
            membersByName.remove(oldest.getValue(), oldest.getKey());
            heldBytes -= Objects.requireNonNull(bytesOfMembers.remove(oldest.getKey()));
            oldest.getKey().close();
        }
        return heldBytes <= bytes;
    }

    /** How many sandboxes have compiled a script. */
    synchronized long compilations() {
        return compilations;
    }

    synchronized long heldBytes() {
        return heldBytes;
    }

    private synchronized boolean isMember(Sandbox sandbox) {
        return bytesOfMembers.containsKey(sandbox);
    }
}
