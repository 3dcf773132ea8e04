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

/**
 * A state of LuaJIT for one run of one script, within a {@link ScriptBudget}. The libraries for files, processes,
 * modules and foreign functions are never opened, nor that of the compiler, without which LuaJIT is an interpreter.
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
    private static final int COUNT_HOOK = 1 << 3;
    private static final int YIELDED = 1;

    private static final ThreadLocal<Sandbox> ENTERED = new ThreadLocal<>();
    private static final ConcurrentHashMap<String, Bytes> SOURCES = new ConcurrentHashMap<>();
    private static final long[] LIBRARIES = Stream.of("base", "string", "table", "math", "bit", "debug")
            .mapToLong(name -> LuaLibrary.symbol("luaopen_" + name).address())
            .toArray();
    private static final long OWN_ALLOCATOR = ownAllocator();
    private static final MethodHandle ALLOCATE = LuaFunction.bind(MemorySegment.ofAddress(OWN_ALLOCATOR), "ppppp");
    private static final long LIMITED_ALLOCATOR = upcall("allocate", "ppppp");
    private static final long CHECKING_HOOK = upcall("hook", "vpp");

    private final ScriptBudget budget;
    private final long state = newState();
    private final LuaStack stack = new LuaStack(LuaFunction.NEW_THREAD.call(state));
    private final long heap;
    private final long endingHook;
    private boolean isRunning;

    /** Its stack has the function that {@code sandbox.lua} returns. */
    Sandbox(ScriptBudget budget) {
        this.budget = budget;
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
            MemorySegment found = arena.allocate(ValueLayout.JAVA_LONG);
            LuaFunction.GET_ALLOCATOR.call(state, found.address());
            this.heap = found.get(ValueLayout.JAVA_LONG, 0);
        }
        this.endingHook = LuaFunction.GET_HOOK.call(state);
        LuaFunction.SET_HOOK.call(state, CHECKING_HOOK, COUNT_HOOK, INSTRUCTIONS_PER_CHECK);
        LuaFunction.SET_ALLOCATOR.call(state, LIMITED_ALLOCATOR, heap);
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

    void enter() {
        ENTERED.set(this);
        budget.resumed();
    }

    void leave() {
        budget.paused();
        ENTERED.remove();
    }

    /**
     * Runs until the coroutine yields or returns. The stack then has only the values that it gave.
     *
     * @param arguments how many values at the top of the stack it gets
     * @throws CommandException if the budget is exceeded
     */
    void resume(int arguments) {
        budget.check();
        isRunning = true;
        long status = LuaFunction.RESUME.call(stack.address(), arguments);
        isRunning = false;
        budget.check();
        if (status > YIELDED) {
            throw new CommandException("ERR " + stack.line(LuaStack.TOP));
        }
        stack.reserve();
    }

    /** Frees the state. */
    void close() {
        // LuaJIT unmaps its heap only if it finds its own allocator.
        LuaFunction.SET_ALLOCATOR.call(state, OWN_ALLOCATOR, heap);
        LuaFunction.CLOSE.call(state);
    }

    private void end() {
        LuaFunction.SET_HOOK.call(state, endingHook, COUNT_HOOK, 1);
    }

    /** The allocator of every state. */
    static long allocate(long heap, long block, long oldBytes, long newBytes) {
        Sandbox sandbox = ENTERED.get();
        long more = newBytes - oldBytes;
        boolean isAllowed = sandbox.budget.use(more) && (more <= 0 || sandbox.budget.isLeft());
        if (!isAllowed && sandbox.isRunning) {
            sandbox.end();
            if (more > ALWAYS_GRANTED_BYTES) {
                return 0;
            }
        }
        return LuaFunction.invoke(ALLOCATE, heap, block, oldBytes, newBytes);
    }

    /** The hook of a state that is within its budget. */
    static void hook(long state, long frame) {
        Sandbox sandbox = ENTERED.get();
        if (!sandbox.budget.isLeft()) {
            sandbox.end();
        }
    }

    private void require(long status) {
        if (status != 0) {
            String why = stack.line(LuaStack.TOP);
            LuaFunction.CLOSE.call(state);
            throw new IllegalStateException("cannot prepare a state of Lua: " + why);
        }
    }

    private static long newState() {
        long state = LuaFunction.NEW_STATE.call(0);
        if (state == 0) {
            throw new CommandException("OOM this node has no memory for a script");
        }
        return state;
    }

    private static long ownAllocator() {
        long state = newState();
        long allocator = LuaFunction.GET_ALLOCATOR.call(state, 0);
        LuaFunction.CLOSE.call(state);
        return allocator;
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
