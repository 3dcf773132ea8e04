package io.dotkv.fuzz;

import com.sun.management.ThreadMXBean;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.input.BadLine;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.http.codec.Problem;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.redis.resp.BadFrameException;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.tls.DeniedException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/**
 * The decoders that are fuzzed. To add one, add a constant with the call and the exceptions by which it refuses input.
 * Any other exception is a finding, and so is a hang or a large allocation.
 */
@SuppressWarnings("ImmutableEnumChecker") // The decoders have no state.
enum FuzzTarget {
    ROW(StoredInputs::row, MalformedException.class),
    PAGED_STRING(StoredInputs::pagedString, MalformedException.class),
    CONTEXT(StoredInputs::contexts, MalformedException.class),
    STRICT_ROW(StoredInputs::strictRow, MalformedException.class),
    STORAGE_RECORDS(StoredInputs::storageRecord, MalformedException.class),
    REGISTER(StoredInputs::register, MalformedException.class),
    TOKENS(ClientInputs::token, TokenCodec.RefusedException.class, MalformedException.class),
    CLIENT_REQUESTS(new MessageDecoders("replication"), FailureException.class, MalformedException.class),
    STORAGE_MESSAGES(new MessageDecoders("storage"), MalformedException.class),
    PACKED_CALLS(PackedInputs::decode, MalformedException.class),
    CLUSTER_MESSAGES(new MessageDecoders("cluster", "gossip"), IllegalArgumentException.class),
    CREDENTIALS(CredentialInputs::decode, DeniedException.class, IOException.class),
    BACKUP(BackupInputs::decode, IOException.class),
    LOAD_FILE(ClientInputs::loadFile, BadLine.class, IOException.class),
    ARGUMENTS(ClientInputs::argument, UsageException.class, TypeConversionException.class),
    HTTP_REQUESTS(HttpInputs::decode, Problem.class),
    REDIS_REQUESTS(RedisInputs::decode, BadFrameException.class),
    REDIS_FILES(RedisFileInputs::decode, BadFileException.class);

    static final int MAX_INPUT_BYTES = 4096;

    private static final long MAX_ALLOCATED_BYTES = 32 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Decoder decoder;
    private final List<Class<?>> refusals;

    interface Decoder {
        void decode(byte[] input) throws Exception;
    }

    FuzzTarget(Decoder decoder, Class<?>... refusals) {
        this.decoder = decoder;
        this.refusals = List.of(refusals);
    }

    /** Whether the input was decoded rather than refused. Throws on a finding. */
    boolean accepts(byte[] input) throws Exception {
        // The first attempt may also allocate for the classes that it loads.
        for (int attempt = 0; attempt < 2; attempt++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean accepted = decodes(input);
            if (THREADS.getCurrentThreadAllocatedBytes() - before <= MAX_ALLOCATED_BYTES) {
                return accepted;
            }
        }
        throw new AssertionError(input.length + " bytes of input allocate more than " + MAX_ALLOCATED_BYTES);
    }

    private boolean decodes(byte[] input) throws Exception {
        try {
            decoder.decode(input);
            return true;
        } catch (Exception e) {
            if (refusals.stream().noneMatch(refusal -> refusal.isInstance(e))) {
                throw e;
            }
            return false;
        }
    }

    static FuzzTarget named(String name) {
        return Stream.of(values())
                .filter(target -> target.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no target " + name + "; use one of " + List.of(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
