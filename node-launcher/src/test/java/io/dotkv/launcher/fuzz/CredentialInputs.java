package io.dotkv.launcher.fuzz;

import static io.dotkv.launcher.fuzz.FuzzSteps.call;
import static io.dotkv.launcher.fuzz.FuzzSteps.kind;
import static io.dotkv.launcher.fuzz.FuzzSteps.method;
import static io.dotkv.launcher.fuzz.FuzzSteps.object;
import static io.dotkv.launcher.fuzz.FuzzSteps.rest;

import com.google.common.base.Suppliers;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.launcher.tls.CertificateName;
import io.dotkv.launcher.tls.PemFiles;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;

/** Targets for what a caller presents before it is known: JWTs, certificates and trace headers. */
final class CredentialInputs {
    private static final Method SUBJECT = method("launcher.security.JwtVerifier", "subject");
    private static final Method TRACE = method("launcher.trace.NodeTracer", "parse");
    private static final Supplier<Object> VERIFIER = Suppliers.memoize(CredentialInputs::verifier);

    private CredentialInputs() {}

    private static Object verifier() {
        try {
            Path file = Files.createTempFile("keys", ".json");
            Files.writeString(file, new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString());
            Object verifier = object("launcher.security.JwtVerifier", file, "issuer", "audience");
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
                for (var certificate : PemFiles.certificates(pem, "the input")) {
                    var _ = List.of(CertificateName.of(certificate), CertificateName.hostsOf(certificate));
                }
            }
            case 2 -> forged(lines);
            default ->
                forged(lines.stream()
                        .map(line -> Base64URL.encode(line).toString())
                        .toList());
        }
    }

    private static void forged(List<String> parts) throws Exception {
        Object user = call(SUBJECT, VERIFIER.get(), String.join(".", parts), 0L);
        throw new AssertionError("a JWT that the issuer did not sign is accepted for " + user);
    }
}
