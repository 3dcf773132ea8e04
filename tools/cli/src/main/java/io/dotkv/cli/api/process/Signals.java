package io.dotkv.cli.api.process;

import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Map;

/**
 * Changes what signals do to this process, until it is closed. A signal that the caller of this program ignores, as
 * {@code nohup} does, stays ignored.
 *
 * <p>The JDK supports {@code sun.misc.Signal} for this (JEP 260). It is called by reflection, because the compiler's
 * warning about it cannot be suppressed. Threading: one thread; each action runs on a thread of its own.
 */
public final class Signals implements AutoCloseable {
    private static final Class<?> SIGNAL = type("sun.misc.Signal");
    private static final Class<?> HANDLER = type("sun.misc.SignalHandler");

    private final Map<Signal, Object> before = new EnumMap<>(Signal.class);

    /** Runs the action at each such signal, instead of what the signal does otherwise. */
    public void on(Signal signal, Runnable action) {
        try {
            var run = MethodHandles.publicLookup()
                    .unreflect(Runnable.class.getMethod("run"))
                    .bindTo(action);
            Object handler =
                    MethodHandleProxies.asInterfaceInstance(HANDLER, MethodHandles.dropArguments(run, 0, SIGNAL));
            if (replace(signal, handler).equals(ignoring())) {
                ignore(signal);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("signals cannot be caught", e);
        }
    }

    /** Ignores a signal. Processes that are started from now on inherit this. */
    public void ignore(Signal signal) {
        var _ = replace(signal, ignoring());
    }

    private Object replace(Signal signal, Object handler) {
        Object old = install(signal, handler);
        before.putIfAbsent(signal, old);
        return old;
    }

    @Override
    public void close() {
        before.forEach(Signals::install);
        before.clear();
    }

    /** Returns the former handler, or the given one if Java keeps the signal for itself, as with -Xrs. */
    private static Object install(Signal signal, Object handler) {
        try {
            Method handle = SIGNAL.getMethod("handle", SIGNAL, HANDLER);
            return handle.invoke(null, named(signal), handler);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IllegalArgumentException) {
                return handler;
            }
            throw new LinkageError("signals cannot be caught", e);
        }
    }

    static int number(Signal signal) {
        try {
            return (int) SIGNAL.getMethod("getNumber").invoke(named(signal));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("there is no signal " + signal, e);
        }
    }

    private static Object named(Signal signal) throws ReflectiveOperationException {
        return SIGNAL.getConstructor(String.class).newInstance(signal.name());
    }

    private static Object ignoring() {
        try {
            return HANDLER.getField("SIG_IGN").get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("signals cannot be ignored", e);
        }
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError("this Java lacks the module jdk.unsupported", e);
        }
    }
}
