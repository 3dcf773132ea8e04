package io.dotkv.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * A Java agent that counts how often DotKV's classes take shared locks, and how often a task is handed to another event
 * loop. It counts while the file of its argument exists, and then writes the counts to that name with its process id.
 * Locks inside Java's library, gRPC and RocksDB, and atomic variables, are not counted.
 */
public final class LockCounter implements ClassFileTransformer {
    /** The lock of a single request is taken less often. */
    private static final int SHARED_USES = 50;

    private static final String LOOP = "io/netty/util/concurrent/SingleThreadEventExecutor";
    private static final ClassDesc SELF = ClassDesc.of(LockCounter.class.getName());
    private static final MethodTypeDesc TAKEN = MethodTypeDesc.ofDescriptor("(Ljava/lang/Object;Ljava/lang/String;)V");
    private static final Map<TakenLock, Uses> USES = new ConcurrentHashMap<>();
    private static final LongAdder HAND_OVERS = new LongAdder();
    private static volatile boolean isCounting;

    private record TakenLock(String owner, int identity) {}

    private record Uses(long count, Thread first, boolean isShared) {
        Uses plus(Uses other) {
            return new Uses(count + 1, first, isShared || first != other.first);
        }
    }

    private LockCounter() {}

    public static void premain(String signal, Instrumentation instrumentation) {
        instrumentation.addTransformer(new LockCounter());
        Thread.ofPlatform().daemon().start(() -> {
            while (true) {
                boolean wasCounting = isCounting;
                isCounting = Files.exists(Path.of(signal));
                if (wasCounting && !isCounting) {
                    report(Path.of(signal + "." + ProcessHandle.current().pid()));
                }
                LockSupport.parkNanos(100_000_000);
            }
        });
    }

    public static void taken(Object lock, String owner) {
        if (isCounting) {
            USES.merge(
                    new TakenLock(owner, System.identityHashCode(lock)),
                    new Uses(1, Thread.currentThread(), false),
                    Uses::plus);
        }
    }

    public static void submitted(boolean isByOwnLoop) {
        if (isCounting && !isByOwnLoop) {
            HAND_OVERS.increment();
        }
    }

    private static void report(Path file) {
        Map<String, LongSummaryStatistics> byOwner = new TreeMap<>();
        USES.forEach((lock, uses) -> {
            if (uses.isShared && uses.count >= SHARED_USES) {
                byOwner.computeIfAbsent(lock.owner, _ -> new LongSummaryStatistics())
                        .accept(uses.count);
            }
        });
        USES.clear();
        StringBuilder text = new StringBuilder(HAND_OVERS.sumThenReset() + " hand-overs to an event loop\n");
        byOwner.forEach((owner, locks) -> text.append("%d %s in %s%n"
                .formatted(
                        locks.getSum(),
                        locks.getCount() == 1 ? "the one lock" : "one of " + locks.getCount() + " locks",
                        owner)));
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        if (!name.equals(LOOP) && (!name.startsWith("io/dotkv/") || name.matches(".*/(peers|v1)/.*"))) {
            return null;
        }
        ClassFile files = ClassFile.of();
        return files.transformClass(files.parse(bytes), (builder, element) -> {
            if (element instanceof MethodModel method) {
                builder.transformMethod(method, MethodTransform.transformingCode(new Counting(name, method)));
            } else {
                builder.with(element);
            }
        });
    }

    private record Counting(String owner, MethodModel method) implements CodeTransform {
        @Override
        public void atStart(CodeBuilder code) {
            if (owner.equals(LOOP) && method.methodName().equalsString("addTask")) {
                code.aload(0)
                        .invokevirtual(
                                ClassDesc.ofInternalName(LOOP), "inEventLoop", MethodTypeDesc.ofDescriptor("()Z"))
                        .invokestatic(SELF, "submitted", MethodTypeDesc.ofDescriptor("(Z)V"));
            } else if (method.flags().has(AccessFlag.SYNCHRONIZED)) {
                count(method.flags().has(AccessFlag.STATIC) ? code.ldc(owner) : code.aload(0));
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if ((element instanceof MonitorInstruction monitor && monitor.opcode() == Opcode.MONITORENTER)
                    || (element instanceof InvokeInstruction call
                            && call.owner().asInternalName().startsWith("java/util/concurrent/locks/")
                            && call.name().stringValue().matches("lock|tryLock")
                            && call.typeSymbol().parameterCount() == 0)) {
                count(code.dup());
            }
            code.with(element);
        }

        private void count(CodeBuilder withLock) {
            withLock.ldc(owner.substring(owner.lastIndexOf('/') + 1)).invokestatic(SELF, "taken", TAKEN);
        }
    }
}
