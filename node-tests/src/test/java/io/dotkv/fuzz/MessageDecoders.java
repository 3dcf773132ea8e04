package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.call;
import static io.dotkv.fuzz.FuzzSteps.method;
import static io.dotkv.fuzz.FuzzSteps.object;

import com.google.common.base.Suppliers;
import com.google.common.reflect.ClassPath;
import com.google.protobuf.Message;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.ReplicationRequestCodec;
import io.dotkv.replication.strict.grpc.TransactionCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Fuzzes the codecs of some layers. It finds the methods of their classes named *Codec that take a message, and
 * possibly a deadline, so the decoder of a new rpc needs no target of its own.
 */
final class MessageDecoders implements FuzzTarget.Decoder {
    private final Supplier<List<Found>> decoders;

    private record Found(Method method, Message type, int hash) {}

    MessageDecoders(String... layers) {
        decoders = Suppliers.memoize(
                () -> Stream.of(layers).flatMap(MessageDecoders::find).toList());
    }

    private static Stream<Found> find(String layer) {
        try {
            return ClassPath.from(ClassLoader.getSystemClassLoader())
                    .getTopLevelClassesRecursive("io.dotkv." + layer)
                    .stream()
                    .filter(type -> type.getName().endsWith("Codec"))
                    .flatMap(type -> Stream.of(type.load().getDeclaredMethods()))
                    .filter(MessageDecoders::isDecoder)
                    .map(MessageDecoders::found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isDecoder(Method method) {
        Class<?>[] types = method.getParameterTypes();
        return !Modifier.isPrivate(method.getModifiers())
                && (types.length == 1 || (types.length == 2 && types[1] == long.class))
                && Message.class.isAssignableFrom(types[0])
                && (Modifier.isStatic(method.getModifiers())
                        || method.getDeclaringClass() == ReplicationRequestCodec.class
                        || method.getDeclaringClass() == TransactionCodec.class);
    }

    private static Found found(Method method) {
        method.setAccessible(true);
        Class<?> type = method.getParameterTypes()[0];
        try {
            return new Found(
                    method,
                    (Message) type.getMethod("getDefaultInstance").invoke(null),
                    (method.getName() + type.getName()).hashCode());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }

    @Override
    public void decode(byte[] input) throws Exception {
        MessageInput source = new MessageInput(input);
        Found decoder = select(source.next() << 8 | source.next());
        Method method = decoder.method();
        Message message = source.message(decoder.type());
        Object[] arguments = Arrays.copyOf(new Object[] {message, 0L}, method.getParameterCount());
        Object decoded;
        if (method.getDeclaringClass() == TransactionCodec.class) {
            String type = "replication.strict.grpc.TransactionCodec";
            decoded = call(method(type, "operation"), call(method, object(type, 64), arguments), true, "id", 0L);
        } else {
            // A static method ignores the receiver.
            decoded = call(method, new ReplicationRequestCodec(64, false, () -> "id", () -> 1), arguments);
        }
        if (decoded instanceof Operation.Invalid<?> invalid) {
            throw new FailureException(invalid.failure());
        }
    }

    /** Rendezvous hashing: most inputs of a corpus keep their decoder when another is added. */
    private Found select(int selector) {
        return Collections.max(
                decoders.get(),
                Comparator.comparingLong(each -> new SplittableRandom((long) each.hash() << 16 | selector).nextLong()));
    }
}
