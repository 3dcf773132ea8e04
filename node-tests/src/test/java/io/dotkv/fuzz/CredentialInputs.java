package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.call;
import static io.dotkv.fuzz.FuzzSteps.kind;
import static io.dotkv.fuzz.FuzzSteps.method;
import static io.dotkv.fuzz.FuzzSteps.object;
import static io.dotkv.fuzz.FuzzSteps.rest;
import static io.dotkv.fuzz.FuzzSteps.same;

import com.google.common.base.Suppliers;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.security.policy.AccessPolicy;
import io.dotkv.security.policy.PolicyChanges;
import io.dotkv.server.connection.TurnedAway;
import io.dotkv.server.http.HealthRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Targets for what a caller presents before it is known: the first bytes of a connection, JWTs, certificates and trace
 * headers. Also the changes of the policy by which callers are known.
 */
final class CredentialInputs {
    private static final Method SUBJECT = method("security.JwtVerifier", "subject");
    private static final Method TRACE = method("telemetry.trace.NodeTracer", "parse");
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final Supplier<Object> VERIFIER = Suppliers.memoize(CredentialInputs::verifier);

    private CredentialInputs() {}

    private static Object verifier() {
        try {
            Path file = Files.createTempFile("keys", ".json");
            Files.writeString(file, new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString());
            Object verifier = object("security.JwtVerifier", file, "issuer", "audience");
            Files.delete(file);
            return verifier;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    static void decode(byte[] input) throws Exception {
        List<String> lines = List.of(new String(rest(input), StandardCharsets.UTF_8).split("\n", -1));
        switch (kind(input)) {
            case 0 -> call(TRACE, null, new TraceContext(lines.getFirst(), lines.getLast()));
            case 1 -> {
                String pem = "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getEncoder().encodeToString(rest(input)) + "\n-----END CERTIFICATE-----\n";
                for (var certificate : PemReader.certificates(pem, "the input")) {
                    var _ = List.of(CertificateName.of(certificate), CertificateName.hostsOf(certificate));
                }
            }
            case 2 -> forged(lines);
            case 6 -> policy(new MessageInput(rest(input)));
            case 7 -> firstBytes(rest(input), 1 + ((input[0] & 0xff) >> 3));
            default ->
                forged(lines.stream()
                        .map(line -> Base64URL.encode(line).toString())
                        .toList());
        }
    }

    /** Every node can read a policy that a change has made. Otherwise it would refuse all users. */
    private static void policy(MessageInput source) {
        Policy policy = Policy.getDefaultInstance();
        do {
            Policy after =
                    PolicyChanges.apply(policy, List.of((Change) source.message(Change.getDefaultInstance())), 0);
            AccessRecord record = new AccessRecord(1, Bytes.wrap(after.toByteArray()));
            same(after, () -> ((AccessPolicy) object("security.policy.AccessPolicy", record)).message());
            policy = after;
        } while (source.next() != 0);
    }

    /** The server gets all bytes of a connection that begins with the preface of HTTP/2, and none of any other. */
    private static void firstBytes(byte[] input, int pieceBytes) throws Exception {
        // It stands for the preface, which the fuzzer would hardly guess.
        String text = new String(input, StandardCharsets.ISO_8859_1).replace("~", PREFACE);
        byte[] sent = text.getBytes(StandardCharsets.ISO_8859_1);
        EmbeddedChannel channel = new EmbeddedChannel();
        LongSupplier time = () -> 0;
        channel.pipeline().addLast((ChannelHandler) object(
                "server.connection.FirstBytes",
                object("server.connection.OpenConnection", channel, time),
                Optional.empty(),
                new HealthRoute(() -> true).responder(),
                new TurnedAway(_ -> {}, _ -> {})));
        List<ByteBuf> pieces = new ArrayList<>();
        for (int at = 0; at < Math.min(sent.length, FuzzTarget.MAX_INPUT_BYTES) && channel.isOpen(); at += pieceBytes) {
            pieces.add(Unpooled.wrappedBuffer(sent, at, Math.min(pieceBytes, sent.length - at)));
            channel.writeInbound(pieces.getLast());
        }
        StringBuilder passed = new StringBuilder();
        channel.inboundMessages()
                .forEach(bytes -> passed.append(((ByteBuf) bytes).toString(StandardCharsets.ISO_8859_1)));
        channel.finishAndReleaseAll();
        String written = text.substring(0, Math.min(text.length(), pieces.size() * pieceBytes));
        same(text.startsWith(PREFACE) ? written : "", passed::toString);
        same(true, () -> pieces.stream().allMatch(piece -> piece.refCnt() == 0));
    }

    private static void forged(List<String> parts) throws Exception {
        Object user = call(SUBJECT, VERIFIER.get(), String.join(".", parts), 0L);
        throw new AssertionError("a JWT that the issuer did not sign is accepted for " + user);
    }
}
