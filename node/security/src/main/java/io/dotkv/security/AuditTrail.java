package io.dotkv.security;

import com.google.common.base.Ascii;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.tls.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the audit log records. Each kind has a file, so that a flood of one does not displace the others. Any
 * thread.
 */
final class AuditTrail implements AutoCloseable {
    private static final int DENIALS_PER_SECOND = 100;
    private static final int MAX_REQUEST_CHARACTERS = 2_000;

    /** The requests of these packages have no values of keys. */
    private static final Pattern WITHOUT_VALUES = Pattern.compile("dotkv\\.(cluster|security|node)\\..*");

    /** Tokens, JWTs and the ends of hashes, also in fields that are not meant for them. */
    private static final Pattern SECRETS =
            Pattern.compile("dotkv_[\\w-]{43}|eyJ[\\w.-]{40,}|(?<=[0-9a-f]{16})[0-9a-f]{48}");

    private final AuditLog denials;
    private final AuditLog calls;
    private final AuditLog writes;
    private final List<Bytes> prefixes;
    private final AtomicLongMap<String> recentDenials = AtomicLongMap.create();
    private final AtomicLongMap<String> denied = AtomicLongMap.create();

    /** Who calls what from where. */
    record CallInfo(Caller caller, String from, String rpc) {

        static CallInfo of(RequestContext context) {
            return new CallInfo(Login.callerOf(context.caller()), context.peer().get(), context.rpc());
        }

        Map<String, Object> fields(String event) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("time", Instant.now().toString());
            fields.put("event", event);
            fields.put("caller", caller.toString());
            fields.put("from", from);
            fields.put("rpc", rpc);
            return fields;
        }
    }

    /** @param prefixes of the keys whose writes are recorded */
    AuditTrail(Path folder, List<String> prefixes) throws IOException {
        PrivateFiles.createFolders(folder);
        denials = new AuditLog(folder.resolve("denied.jsonl"));
        calls = new AuditLog(folder.resolve("calls.jsonl"));
        writes = new AuditLog(folder.resolve("writes.jsonl"));
        this.prefixes = prefixes.stream().map(Bytes::utf8).toList();
    }

    void denied(CallInfo call, String reason, @Nullable String sentence) {
        denied.incrementAndGet(reason);
        if (recentDenials.incrementAndGet(call.caller.user().getName()) > DENIALS_PER_SECOND) {
            denials.drop();
            return;
        }
        Map<String, Object> fields = call.fields("denied");
        fields.put("reason", reason);
        fields.put("message", String.valueOf(sentence));
        denials.write(fields);
    }

    void called(CallInfo call, @Nullable Object request, String status) {
        Map<String, Object> fields = call.fields("call");
        if (request instanceof Message message
                && WITHOUT_VALUES.matcher(call.rpc).matches()) {
            Message shown = withoutSecrets(message);
            String text = shown.getSerializedSize() > AccessRecord.MAX_BYTES
                    ? "..."
                    : TextFormat.printer().emittingSingleLine(true).printToString(shown);
            fields.put(
                    "request", Ascii.truncate(SECRETS.matcher(text).replaceAll("..."), MAX_REQUEST_CHARACTERS, "..."));
        }
        if (request instanceof JoinRequest join) {
            fields.put("token", Secrets.id(Secrets.hash(join.getToken())));
            fields.put("serial", SecurityGrpcService.serialOf(join).toString(16));
        }
        fields.put("status", status);
        calls.write(fields);
    }

    private static Message withoutSecrets(Message request) {
        if (request instanceof UpdatePolicyRequest update) {
            UpdatePolicyRequest.Builder shown = update.toBuilder();
            // What is no id may be a secret of any form.
            shown.getChangesBuilderList().stream()
                    .filter(change ->
                            change.hasRevokeToken() && !change.getRevokeToken().matches("[0-9a-f]{16}"))
                    .forEach(change -> change.setRevokeToken("..."));
            return shown.build();
        }
        return request instanceof JoinRequest join
                ? join.toBuilder().clearToken().clearPublicKey().build()
                : request;
    }

    void writes(RequestContext context, List<Access> accesses) {
        if (prefixes.isEmpty()) {
            return;
        }
        accesses.stream()
                .filter(access -> access.role().writes())
                .filter(access -> access.key().isPresent()
                        && prefixes.stream().anyMatch(access.key().get()::startsWith))
                .forEach(access -> {
                    Map<String, Object> fields = CallInfo.of(context).fields("write");
                    fields.put(
                            "key",
                            AuditLog.text(ByteString.copyFrom(
                                    access.key().orElseThrow().array())));
                    if (access.database() != 0) {
                        fields.put("database", access.database());
                    }
                    writes.write(fields);
                });
    }

    /** Once a second. */
    void tick() {
        recentDenials.clear();
    }

    Map<String, Long> deniedByReason() {
        return denied.asMap();
    }

    long dropped() {
        return denials.dropped() + calls.dropped() + writes.dropped();
    }

    @Override
    public void close() {
        denials.close();
        calls.close();
        writes.close();
    }
}
