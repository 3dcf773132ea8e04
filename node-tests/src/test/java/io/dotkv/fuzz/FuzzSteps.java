package io.dotkv.fuzz;

import com.google.common.collect.MoreCollectors;
import io.dotkv.kernel.encoding.ByteWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the targets share. */
final class FuzzSteps {
    private FuzzSteps() {}

    /** The first byte selects one of several decoders of a target. */
    static int kind(byte[] input) {
        return input.length == 0 ? 0 : input[0] & 7;
    }

    static byte[] rest(byte[] input) {
        return Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
    }

    /** Appends the checksum, which the fuzzer could not guess. */
    static byte[] checksummed(byte[] input) {
        ByteWriter writer = new ByteWriter(input.length + 4);
        writer.writeRaw(input);
        writer.writeChecksum();
        return writer.toByteArray();
    }

    /** The computation must give this value. Here a refusal is a finding too. */
    static void same(Object expected, Callable<?> computation) {
        Object actual;
        try {
            actual = computation.call();
        } catch (Exception e) {
            throw new AssertionError("failed for " + expected, e);
        }
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }

    /** A method of a class below io.dotkv. Parameter types select among overloads. It need not be public. */
    static Method method(String type, String name, Class<?>... parameters) {
        Method method = Stream.of(type(type).getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .filter(each -> parameters.length == 0 || Arrays.equals(each.getParameterTypes(), parameters))
                .collect(MoreCollectors.onlyElement());
        method.setAccessible(true);
        return method;
    }

    /** A new object of a class below io.dotkv that has one constructor. */
    static Object object(String type, Object... arguments) throws ReflectiveOperationException {
        var constructor = type(type).getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return constructor.newInstance(arguments);
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("io.dotkv." + name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError(name, e);
        }
    }

    static Object call(Method method, @Nullable Object receiver, Object... arguments) throws Exception {
        try {
            return method.invoke(receiver, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (IllegalArgumentException e) {
            throw new LinkageError("wrong arguments for " + method, e);
        }
    }
}
