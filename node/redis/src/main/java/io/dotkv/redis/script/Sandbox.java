package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state of LuaJIT for one script, in a {@link LuaHeap} of its own. Each run has a {@link ScriptBudget}. The libraries
 * for files, processes, modules and foreign functions are never opened, nor that of the compiler, without which LuaJIT
 * is an interpreter.
 *
 * <p>It is used by one thread at a time, between {@link #enter} and {@link #leave}.
 */
final class Sandbox {

    /*
     * The allocator and the hook cannot raise an error, since they are Java. When the budget is exceeded, they put a
     * hook of Lua on every instruction, which raises one; so `pcall` catches it in vain. Small allocations are granted
     * until then, so that Lua meets a refusal only where it makes a string or resizes a table. None is refused while
     * Java works on the stack, where an error would end the process.
     */

    private static final int INSTRUCTIONS_PER_CHECK = 100;
    private static final long ALWAYS_GRANTED_BYTES = 1 << 20;

    /** An instruction that allocates more may be slow, so the time is checked at once. */
    private static final long UNTIMED_BYTES = 256;

    private static final int COUNT_HOOK = 1 << 3;
    private static final int YIELDED = 1;

    private static final ThreadLocal<@Nullable Sandbox> ENTERED = new ThreadLocal<>();
    private static final ConcurrentHashMap<String, Bytes> SOURCES = new ConcurrentHashMap<>();
    private static final long[] LIBRARIES = Stream.of("base", "string", "table", "math", "bit", "debug")
            .mapToLong(name -> LuaLibrary.symbol("luaopen_" + name).address())
            .toArray();
    private static final long LIMITED_ALLOCATOR = upcall("allocate", "ppppp");
    private static final long CHECKING_HOOK = upcall("hook", "vpp");

    private final LuaHeap heap;
    private final long state;
    private final LuaStack stack;
    private final long endingHook;

    /** Null while the state is built. */
    private @Nullable ScriptBudget budget;

    private boolean isRunning;

    /** Its stack has the function that {@code sandbox.lua} returns. See {@link LuaHeap} for the room. */
    Sandbox(int roomBytes) {
        heap = new LuaHeap(roomBytes);
        ENTERED.set(this);
        state = LuaFunction.NEW_STATE_WITH_ALLOCATOR.call(LIMITED_ALLOCATOR, 0);
        if (state == 0) {
            heap.close();
            throw LuaAllocator.noMemory();
        }
        stack = new LuaStack(LuaFunction.NEW_THREAD.call(state));
        for (long library : LIBRARIES) {
            LuaFunction.PUSH_FUNCTION.call(state, library, 0);
            require(LuaFunction.PROTECTED_CALL.call(state, 0, 0, 0));
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment source =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, source("sandbox").array());
            long name = arena.allocateFrom("=sandbox").address();
            require(LuaFunction.LOAD.call(stack.address(), source.address(), source.byteSize(), name));
            require(LuaFunction.PROTECTED_CALL.call(stack.address(), 0, 1, 0));
        }
        this.endingHook = LuaFunction.GET_HOOK.call(state);
        LuaFunction.SET_HOOK.call(state, CHECKING_HOOK, COUNT_HOOK, INSTRUCTIONS_PER_CHECK);
        leave();
    }

    /** Of a Lua file among the resources of this package. */
    static Bytes source(String name) {
        return SOURCES.computeIfAbsent(name, _ -> {
            try (InputStream content = Objects.requireNonNull(Sandbox.class.getResourceAsStream(name + ".lua"), name)) {
                return Bytes.wrap(content.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    LuaStack stack() {
        return stack;
    }

    LuaHeap heap() {
        return heap;
    }

    void enter(ScriptBudget ofRun) {
        budget = ofRun;
        ENTERED.set(this);
    }

    void leave() {
        budget = null;
        ENTERED.set(null);
    }

    /**
     * Runs until the coroutine yields or returns. The stack then has only the values that it gave.
     *
     * @param arguments how many values at the top of the stack it gets
     * @throws CommandException if the budget is exceeded
     */
    void resume(int arguments) {
        ScriptBudget limits = Objects.requireNonNull(budget);
        limits.check();
        isRunning = true;
        long status = LuaFunction.RESUME.call(stack.address(), arguments);
        isRunning = false;
        limits.check();
        if (status > YIELDED) {
            throw new CommandException("ERR " + stack.line(LuaStack.TOP));
        }
        stack.reserve();
    }

    /** Makes the state what it was at the snapshot of its heap, however the run has ended. */
    void restore() {
        heap.restore();
    }

    /** A state holds nothing but memory, so it need not be closed itself. */
    void close() {
        heap.close();
    }

    private void end() {
        LuaFunction.SET_HOOK.call(state, endingHook, COUNT_HOOK, 1);
    }

    /** The allocator of every state. */
    static long allocate(long unused, long block, long oldBytes, long newBytes) {
        Sandbox sandbox = Objects.requireNonNull(ENTERED.get());
        return sandbox.grants(oldBytes, newBytes) ? sandbox.heap.reallocate(block, oldBytes, newBytes) : 0;
    }

    private boolean grants(long oldBytes, long newBytes) {
        if (budget == null) {
            return true;
        }

        long more = newBytes - oldBytes;
        boolean isAllowed = budget.use(more) && (more <= UNTIMED_BYTES || budget.isLeft());
        if (isAllowed || !isRunning) {
            return true;
        }
        end();
        return more <= ALWAYS_GRANTED_BYTES;
    }

    /** The hook of a state that is within its budget. */
    static void hook(long state, long frame) {
        Sandbox sandbox = Objects.requireNonNull(ENTERED.get());
        if (sandbox.budget != null && !sandbox.budget.isLeft()) {
            sandbox.end();
        }
    }

    private void require(long status) {
        if (status != 0) {
            String why = stack.line(LuaStack.TOP);
            close();
            throw new IllegalStateException("cannot prepare a state of Lua: " + why);
        }
    }

    @SuppressWarnings("restricted")
    private static long upcall(String method, String signature) {
        FunctionDescriptor descriptor = LuaFunction.descriptorOf(signature);
        try {
            MethodHandle target = MethodHandles.lookup().findStatic(Sandbox.class, method, descriptor.toMethodType());
            return Linker.nativeLinker()
                    .upcallStub(target, descriptor, Arena.global())
                    .address();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(method, e);
        }
    }
}
