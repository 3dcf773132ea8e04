package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.rpc.RetryInfo;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.dotkv.http.route.ApiRoute;
import io.dotkv.launcher.Run;
import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.DecommissionRequest;
import io.dotkv.proto.cluster.v1.ProbeRequest;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.ListGroupsRequest;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.Secrets;
import io.dotkv.tls.TlsFiles;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What each kind of caller may do at one real node with certificates. */
@Tag("acceptance")
@Nodes(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AccessControlTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Set<Status.Code> DENIED =
            EnumSet.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);
    private static final Pattern KEY_FIELD = Pattern.compile("(raw_)?(key|prefix)|name|group");

    /** The callers of each level. */
    private static final Map<String, String> ADMITTED = Map.of(
            "anyone",
            "none client reader writer operator admin node",
            "user",
            "client reader writer operator admin node",
            "read",
            "reader admin node",
            "write",
            "writer admin node",
            "operate",
            "operator admin node",
            "admin",
            "admin node",
            "node",
            "node");

    @TempDir
    static Path folder;

    private TestCredentials credentials;
    private RunningNode node;
    private ECKey issuerKey;
    private final Map<String, Channel> callers = new LinkedHashMap<>();
    private final List<String> secrets = new ArrayList<>();

    @BeforeAll
    void start() throws Exception {
        credentials = new TestCredentials(folder);
        credentials.node("n1");
        issuerKey = publishKey();
        node = new RunningNode(
                        "n1",
                        RunningNode.freePort(),
                        Files.createDirectory(folder.resolve("data")),
                        credentials.words(
                                "--certs ~/n1 --ca ~/ca --jwt-keys ~/jwks --jwt-issuer idp --audit-writes app/audited --partitions 4"))
                .start();
        Calls.await(
                Duration.ofMinutes(3),
                "it serves",
                () -> Run.of(credentials.words("health --certs ~/ca -e " + node.endpoint()))
                                .exitCode()
                        == 0);
        callers.put("admin", withToken(manage("security enable")));
        callers.put("none", withToken(""));
        callers.put("client", user("client"));
        callers.put("reader", user("reader", "read app/"));
        callers.put("writer", user("writer", "write app/"));
        callers.put("operator", user("operator", "operate"));
        callers.put("node", credentials.channel(node, credentials.of("n1", "")));
        callers.put("plaintext", node.channel());
        KeyPair key = CertificateAuthority.newKey();
        TlsFiles.write(
                folder.resolve("other"),
                PemReader.read(folder.resolve("ca/ca.crt")),
                new CertificateAuthority(folder.resolve("ca"))
                        .issue(
                                CertificateName.of("other", true, "n1"),
                                List.of(),
                                key.getPublic(),
                                PATIENCE.multipliedBy(60)),
                key.getPrivate());
        callers.put("wrong cluster", careless("other"));
    }

    @AfterAll
    void stop() {
        credentials.close();
        node.close();
        ((ManagedChannel) caller("wrong cluster")).shutdownNow();
    }

    /** Presents a certificate, and does not mind the cluster of the node. */
    private ManagedChannel careless(String name) throws IOException {
        return Grpc.newChannelBuilder(
                        node.endpoint(),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(folder.resolve("ca/ca.crt").toFile())
                                .keyManager(
                                        folder.resolve(name + "/tls.crt").toFile(),
                                        folder.resolve(name + "/tls.key").toFile())
                                .build())
                .build();
    }

    private Channel caller(String name) {
        return Objects.requireNonNull(callers.get(name));
    }

    private Run run(int exitCode, String line) {
        return credentials.run(exitCode, line + " -t 30s -e " + node.endpoint());
    }

    private String manage(String line) {
        return run(0, line + " --certs ~/n1").out().strip();
    }

    private Channel withToken(String token) throws IOException {
        if (!token.isEmpty()) {
            secrets.add(token);
        }
        return credentials.channel(node, credentials.of("ca", token));
    }

    private Channel user(String name, String... roles) throws IOException {
        manage("user create " + name);
        for (String role : roles) {
            manage("role grant " + name + " " + role);
        }
        credentials.run(0, "cert create-client " + name + " --ca ~/ca --out ~/" + name);
        return credentials.channel(node, credentials.of(name, ""));
    }

    private static ECKey publishKey() throws Exception {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        Files.writeString(folder.resolve("jwks"), new JWKSet(key).toString());
        return key;
    }

    /** The rpcs of all proto files, by their full names. */
    static Map<String, Descriptors.MethodDescriptor> rpcs() throws Exception {
        Map<String, Descriptors.MethodDescriptor> rpcs = new TreeMap<>();
        try (Stream<Path> files = Files.walk(Path.of("../proto/src/main/proto"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (Matcher found = Pattern.compile("(?m)^service (\\w+)").matcher(Files.readString(file));
                        found.find(); ) {
                    ServiceDescriptor service = (ServiceDescriptor) Class.forName("io.dotkv.proto."
                                    + file.getName(file.getNameCount() - 3) + ".v1." + found.group(1) + "Grpc")
                            .getMethod("getServiceDescriptor")
                            .invoke(null);
                    ((ProtoServiceDescriptorSupplier) Objects.requireNonNull(service.getSchemaDescriptor()))
                            .getServiceDescriptor()
                            .getMethods()
                            .forEach(rpc -> rpcs.put(service.getName() + "/" + rpc.getName(), rpc));
                }
            }
        }
        return rpcs;
    }

    /** What the table in the documentation says. */
    private static String levelOf(Descriptors.MethodDescriptor rpc) throws IOException {
        return Files.readAllLines(Path.of("../docs/operate/security.md")).stream()
                .filter(line -> line.startsWith("| " + rpc.getService().getName() + " |")
                        && line.contains("`" + rpc.getName() + "`"))
                .map(line -> Splitter.on('|').trimResults().splitToList(line).get(2))
                .findFirst()
                .orElseThrow(() -> new AssertionError(rpc.getFullName() + " is not in docs/operate/security.md"));
    }

    /** The status of a call with one request; OK at the first answer. */
    static Status call(Channel channel, String rpc, byte[] request) {
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream stream) {
                return new byte[0];
            }
        };
        ClientCall<byte[], byte[]> call = channel.newCall(
                MethodDescriptor.newBuilder(bytes, bytes)
                        .setFullMethodName(rpc)
                        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(PATIENCE));
        try {
            var _ = ClientCalls.blockingServerStreamingCall(call, request).hasNext();
            call.cancel("enough", null);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static Status.Code whoAmI(Channel channel) {
        return call(channel, SecurityServiceGrpc.getWhoAmIMethod().getFullMethodName(), new byte[0])
                .getCode();
    }

    /** The request is malformed, so a call that passes the check does nothing. */
    @Test
    void everyRpcAdmitsExactlyTheCallersOfTheTable() throws Exception {
        assertThat(rpcs()).hasSizeGreaterThan(80);
        for (var rpc : rpcs().entrySet()) {
            String allowed = Objects.requireNonNull(ADMITTED.get(levelOf(rpc.getValue())));
            if (rpc.getKey().startsWith("dotkv.demo.")) {
                assertThat(call(caller("admin"), rpc.getKey(), new byte[0]).getCode())
                        .as("only the nodes of a demo have %s", rpc.getKey())
                        .isEqualTo(Status.Code.UNIMPLEMENTED);
                continue;
            }
            callers.forEach((caller, channel) -> assertThat(
                            call(channel, rpc.getKey(), new byte[] {-1}).getCode())
                    .as("%s calls %s", caller, rpc.getKey())
                    .isIn(
                            allowed.contains(caller)
                                    ? Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.OK)
                                    : Set.of(
                                            caller.matches("none|plaintext|wrong cluster")
                                                    ? Status.Code.UNAUTHENTICATED
                                                    : Status.Code.PERMISSION_DENIED)));
        }
    }

    /** A client that presents the certificate of a folder, if that has one. */
    private HttpClient browser(String certificates, HttpClient.Version version) throws IOException {
        SslContextBuilder tls = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(folder.resolve("ca/ca.crt").toFile());
        if (!certificates.equals("none")) {
            tls.keyManager(
                    folder.resolve(certificates + "/tls.crt").toFile(),
                    folder.resolve(certificates + "/tls.key").toFile());
        }
        return HttpClient.newBuilder()
                .sslContext(((JdkSslContext) tls.build()).context())
                .version(version)
                .build();
    }

    private HttpResponse<String> http(HttpClient client, String line, String body, String... headers) throws Exception {
        String[] parts = line.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(parts[1].startsWith("/") ? "https://localhost:" + node.port() + parts[1] : parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body))
                .timeout(PATIENCE);
        return client.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** The request has an unknown parameter, so one that passes the check does nothing. */
    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void everyRouteAdmitsExactlyTheCallersOfItsRpc(HttpClient.Version version) throws Exception {
        assertThat(ApiRoute.all()).hasSizeGreaterThan(55);
        for (String caller : List.of("none", "plaintext", "client", "reader", "writer", "operator", "admin")) {
            String[] headers = caller.equals("admin")
                    ? new String[] {"Authorization", "Bearer " + secrets.getFirst()}
                    : new String[0];
            String origin = caller.equals("plaintext") ? "http://localhost:" + node.port() : "";
            try (HttpClient client = browser(caller.matches("admin|plaintext") ? "none" : caller, version)) {
                for (ApiRoute<?, ?> route : ApiRoute.all()) {
                    String allowed = Objects.requireNonNull(ADMITTED.get(levelOf(ApiRoute.schemaOf(route.rpc()))));
                    int denied = caller.matches("none|plaintext") ? 401 : 403;
                    HttpResponse<String> answer = http(
                            client,
                            route.method() + " " + origin + route.path().replace(ApiRoute.KEY, "app/k") + "?unknown",
                            "",
                            headers);
                    assertThat(answer.statusCode())
                            .as("%s calls %s", caller, route)
                            .isEqualTo(route.path().equals("/v1/demo") ? 404 : allowed.contains(caller) ? 400 : denied);
                    assertThat(answer.version()).isEqualTo(origin.isEmpty() ? version : HttpClient.Version.HTTP_1_1);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void httpHasThePrefixesTheQuotasAndTheAuditLogOfGrpc(HttpClient.Version version) throws Exception {
        String name = version == HttpClient.Version.HTTP_2 ? "web2" : "web1";
        var _ = user(name, "read-write app/");
        try (HttpClient client = browser(name, version)) {
            String large = "v".repeat(1 << 20);
            assertThat(http(client, "PUT /v1/keys/app/audited/" + name, large).statusCode())
                    .isEqualTo(204);
            assertThat(http(client, "GET /v1/keys/app/audited/" + name, "").body())
                    .isEqualTo(large);
            assertThat(http(client, "GET /v1/watch?key=app/audited/" + name + "&fromBeginning&untilCaughtUp", "")
                            .body())
                    .contains(large, "event: end");
            for (String line : List.of("PUT /v1/keys/apple", "GET /v1/strict/apple", "GET /v1/keys", "GET /v1/watch")) {
                assertThat(http(client, line, "").body()).as(line).contains("ROLE_MISSING", "NOT_APPLIED");
            }
            assertThat(http(client, "GET /v1/keys/app/k", "", "Origin", "https://other.example")
                            .body())
                    .contains("FOREIGN_ORIGIN");
            assertThat(http(client, "GET /v1/whoami", "", "Authorization", "Bearer wrong")
                            .headers()
                            .firstValue("www-authenticate"))
                    .contains("Bearer");
            manage("user limit " + name + " --requests-per-second 1");
            http(
                    client,
                    "POST /v1/batch/get",
                    "{\"gets\": [" + "{\"key\": \"app/k\"},".repeat(500) + "{\"key\": \"app/k\"}]}");
            assertThat(http(client, "GET /v1/keys/app/k", "").statusCode()).isEqualTo(429);
        }
        Calls.await(PATIENCE, "the write is recorded", () -> audit("writes").contains("app/audited/" + name));
    }

    /** The names in a map, in an entry of a stream and in a stored element are no keys. */
    private static boolean isPartOfValue(Descriptors.FieldDescriptor field) {
        return field.isMapField() || field.getMessageType().getName().matches("StreamField|StoredRecord");
    }

    /** For each field of a message that names a key, at any depth, a message with this key in it. */
    private static Stream<Message> withKey(Descriptors.Descriptor type, String key, int depth) {
        return type.getFields().stream().flatMap(field -> {
            Stream<?> values = field.getJavaType() == JavaType.MESSAGE
                    ? (depth == 0 || isPartOfValue(field)
                            ? Stream.of()
                            : withKey(field.getMessageType(), key, depth - 1))
                    : KEY_FIELD.matcher(field.getName()).matches()
                            ? Stream.of(field.getJavaType() == JavaType.STRING ? key : ByteString.copyFromUtf8(key))
                            : Stream.of();
            DynamicMessage.Builder base = DynamicMessage.newBuilder(type);
            Optional.ofNullable(type.findFieldByName("prefix")).ifPresent(prefix -> base.setField(prefix, "app/"));
            return values.map(value -> base.build().toBuilder()
                    .setField(field, field.isRepeated() ? List.of(value) : value)
                    .build());
        });
    }

    @Test
    void everyFieldThatNamesAKeyIsCheckedAgainstThePrefix() throws Exception {
        Channel both = user("both", "read-write app/");
        int checked = 0;
        for (var rpc : rpcs().entrySet()) {
            for (String key :
                    levelOf(rpc.getValue()).matches("read|write") ? List.of("app/k", "apple") : List.<String>of()) {
                for (Message request :
                        withKey(rpc.getValue().getInputType(), key, 3).toList()) {
                    assertThat(DENIED.contains(call(both, rpc.getKey(), request.toByteArray())
                                    .getCode()))
                            .as("%s %s is denied", rpc.getKey(), request)
                            .isEqualTo(key.equals("apple"));
                    checked++;
                }
            }
        }
        assertThat(checked).isGreaterThan(80);
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(both)
                .withDeadlineAfter(PATIENCE)
                .pipeline();
        for (String key : List.of("apple", "app/k")) {
            for (Message request :
                    withKey(PipelineRequest.getDescriptor(), key, 3).toList()) {
                pipeline.write(PipelineRequest.parseFrom(request.toByteArray()));
                assertThat(pipeline.read().getFailure().getCode() == Status.Code.PERMISSION_DENIED.value())
                        .isEqualTo(key.equals("apple"));
            }
        }
    }

    @Test
    void nothingOutsideOfThePrefixIsRevealed() throws Exception {
        for (String key : List.of("a1", "a2", "app/1", "z1", "z2")) {
            manage("put " + key + " v");
        }
        assertThat(run(6, "get a1 --certs ~/reader").err().replace("a1", "a9"))
                .isEqualTo(run(6, "get a9 --certs ~/reader").err())
                .contains("lacks the role read");
        run(6, "scan --certs ~/reader");
        run(6, "put app/1 v --if-absent --certs ~/writer");
        run(6, "strict put app/1 v --if-absent --certs ~/writer");
        run(6, "cluster status --certs ~/reader");
        for (boolean reverse : List.of(false, true)) {
            ScanRequest.Builder scan =
                    ScanRequest.newBuilder().setReverse(reverse).setPageSize(1);
            String foreign = ReplicationServiceGrpc.newBlockingStub(caller("admin"))
                    .scan(scan.build())
                    .getNextPageToken();
            try {
                assertThat(ReplicationServiceGrpc.newBlockingStub(caller("reader"))
                                .scan(scan.setPrefix("app/")
                                        .setPageToken(foreign)
                                        .build())
                                .getEntriesList())
                        .allMatch(entry -> entry.getKey().startsWith("app/"));
            } catch (StatusRuntimeException e) {
                assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            }
        }
        var _ = user("tagged", "read {t}");
        manage("strict put {t}own visible");
        manage("strict put other{t} hidden");
        assertThat(run(0, "watch --strict {t}own --from-beginning --once --certs ~/tagged")
                        .out())
                .contains("visible")
                .doesNotContain("hidden");
        run(6, "watch --strict app/{t} --from-beginning --once --certs ~/reader");
    }

    @Test
    void aNodeSpeaksOnlyUnderItsOwnNameAndWithItsOwnAuthority() throws Exception {
        ProbeRequest.Builder probe = ProbeRequest.newBuilder();
        probe.getProberBuilder().setNode("n2");
        assertThat(call(
                                caller("node"),
                                ClusterServiceGrpc.getProbeMethod().getFullMethodName(),
                                probe.build().toByteArray())
                        .getDescription())
                .contains("names another sender");
        credentials.run(0, "cert create-ca ~/forged-ca --cluster test");
        credentials.run(0, "cert create-node n1 --ca ~/forged-ca --host localhost --out ~/forged");
        ManagedChannel forged = careless("forged");
        assertThat(whoAmI(forged)).isIn(Status.Code.UNAVAILABLE, Status.Code.UNAUTHENTICATED);
        forged.shutdownNow();
        assertThat(credentials
                        .run(4, "get k --certs ~/reader -e 127.0.0.1:" + node.port())
                        .err())
                .contains("TLS handshake");
        assertThat(run(4, "get k --certs ~/forged").err()).contains("TLS handshake");
        assertThat(run(4, "get k --certs ~/other").err()).contains("not that of a node of cluster other");
        assertThat(credentials
                        .run(2, "node --name n2 --certs ~/n1 --data ~/none")
                        .err())
                .contains("that of node n1");
        assertThat(credentials.run(2, "node --certs ~/client --data ~/none").err())
                .contains("not the certificate of a node");
        assertThat(credentials.run(2, "node --listen 0.0.0.0:1 --data ~/none").err())
                .contains("--certs", "--insecure");
    }

    @Test
    void revokedCredentialsEndAlsoOnOpenConnections() throws Exception {
        Channel certificate = user("gone", "read app/");
        String secret = manage("token create gone");
        Channel token = withToken(secret);
        Iterator<WatchResponse> watch = FeedServiceGrpc.newBlockingStub(token)
                .withDeadlineAfter(PATIENCE)
                .watch(WatchRequest.newBuilder().setPrefix("app/").build());
        watch.next();
        manage("token revoke " + Secrets.id(Secrets.hash(secret)));
        assertThatThrownBy(() -> watch.forEachRemaining(_ -> {})).hasMessageContaining("UNAUTHENTICATED");
        assertThat(whoAmI(certificate)).isEqualTo(Status.Code.OK);
        manage("cert revoke " + credentials.serial("gone"));
        assertThat(whoAmI(certificate)).isEqualTo(Status.Code.UNAUTHENTICATED);
        Channel brief = withToken(manage("token create gone --ttl 1s"));
        Calls.await(PATIENCE, "it expires", () -> whoAmI(brief) == Status.Code.UNAUTHENTICATED);
        assertThat(run(6, "user delete admin --certs ~/n1").err()).contains("no admin");
    }

    @Test
    void revokingAnIntermediateAuthorityRevokesWhatItHasIssued() throws Exception {
        X509Certificate root =
                PemReader.certificates(folder.resolve("ca/ca.crt")).getFirst();
        KeyPair key = CertificateAuthority.newKey();
        byte[] signed = new JcaX509v3CertificateBuilder(
                        root,
                        BigInteger.valueOf(0xabcdef),
                        root.getNotBefore(),
                        root.getNotAfter(),
                        new X500Name("CN=intermediate"),
                        key.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(TlsFiles.read(asOwn("ca")).key().orElseThrow()))
                .getEncoded();
        String intermediate = "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder().encodeToString(signed) + "\n-----END CERTIFICATE-----\n";
        Path authority = folder.resolve("intermediate");
        TlsFiles.write(authority, intermediate, intermediate, key.getPrivate());
        Files.copy(authority.resolve("tls.key"), authority.resolve("ca.key"));
        KeyPair own = CertificateAuthority.newKey();
        String issued = new CertificateAuthority(authority)
                .issue(CertificateName.of("test", false, "reader"), List.of(), own.getPublic(), Duration.ofHours(1));
        TlsFiles.write(
                folder.resolve("issued"),
                PemReader.read(folder.resolve("ca/ca.crt")),
                issued + intermediate,
                own.getPrivate());
        Channel channel = credentials.channel(node, credentials.of("issued", ""));

        assertThat(whoAmI(channel)).isEqualTo(Status.Code.OK);
        manage("cert revoke abcdef");
        assertThat(whoAmI(channel)).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(whoAmI(caller("reader"))).isEqualTo(Status.Code.OK);
    }

    /** A folder that has the certificate and the key of an authority as its own. */
    private static Path asOwn(String authority) throws IOException {
        Path copy = Files.createDirectory(folder.resolve(authority + "-own"));
        for (String file : List.of("ca.crt", "tls.crt", "tls.key")) {
            Files.copy(folder.resolve(authority).resolve(file.replace("tls", "ca")), copy.resolve(file));
        }
        return copy;
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
    void aCallWhoseRequestNeverComesIsEnded() throws Exception {
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<GetRequest, GetResponse> call = caller("reader")
                .newCall(
                        ReplicationServiceGrpc.getGetMethod().toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        assertThat(end.get(1, TimeUnit.MINUTES).isOk()).isFalse();
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .subject("reader")
                .issuer("idp")
                .audience("test")
                .expirationTime(Date.from(Instant.now().plusSeconds(3600)));
    }

    private Channel signed(ECKey key, JWTClaimsSet.Builder claims) throws Exception {
        SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
        jwt.sign(new ECDSASigner(key));
        return withToken(jwt.serialize());
    }

    @Test
    void aJwtNeedsTheCurrentKeyAndTheRightClaims() throws Exception {
        Channel good = signed(issuerKey, claims());
        assertThat(whoAmI(good)).isEqualTo(Status.Code.OK);
        for (JWTClaimsSet.Builder wrong : List.of(
                claims().issuer("x"),
                claims().audience("x"),
                claims().subject("x"),
                claims().expirationTime(null),
                claims().expirationTime(Date.from(Instant.now().minusSeconds(2))))) {
            assertThat(whoAmI(signed(issuerKey, wrong))).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        assertThat(whoAmI(withToken(new PlainJWT(claims().build()).serialize())))
                .isEqualTo(Status.Code.UNAUTHENTICATED);
        Channel next = signed(publishKey(), claims());
        Calls.await(PATIENCE, "the keys are reloaded", () -> whoAmI(next) == Status.Code.OK);
        assertThat(whoAmI(good)).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void aJoinTokenAdmitsOnlySoManyNewNodes() throws Exception {
        String token = manage("cluster join-token --uses 2");
        Files.writeString(folder.resolve("join"), token);
        assertThat(whoAmI(withToken(token.substring(0, token.indexOf('.'))))).isEqualTo(Status.Code.UNAUTHENTICATED);
        run(6, "cert join n1 --host localhost --out ~/j --token-file ~/join");
        List<Integer> admitted = IntStream.range(0, 5)
                .parallel()
                .filter(each -> Run.of(credentials.words("cert join j" + each + " --host localhost --out ~/j" + each
                                        + " --token-file ~/join -t 30s -e " + node.endpoint()))
                                .exitCode()
                        == 0)
                .boxed()
                .toList();
        assertThat(admitted).hasSize(2);
        Calls.await(
                PATIENCE,
                "the refused join is recorded",
                () -> audit("calls")
                        .lines()
                        .anyMatch(line -> line.contains("/Join") && line.contains("FAILED_PRECONDITION")));
        assertThat(manage("token list -o json")).contains(credentials.serial("j" + admitted.getFirst()));
        assertThat(run(0, "security whoami --certs ~/j" + admitted.getFirst()).out())
                .contains("node j");
    }

    @Test
    void aConsumerGroupBelongsToItsFirstReaderAndToWriters() throws Exception {
        WatchRequest join = WatchRequest.newBuilder()
                .setPrefix("mail/")
                .setGroup("mail/group")
                .setUntilCaughtUp(true)
                .build();
        var owner =
                FeedServiceGrpc.newBlockingStub(user("mailer", "read mail/")).withDeadlineAfter(PATIENCE);
        CommitRequest commit = CommitRequest.newBuilder()
                .setGroup("mail/group")
                .setToken(Iterators.getLast(owner.watch(join)).getToken())
                .build();
        var _ = owner.commit(commit);
        var _ = Iterators.getLast(
                owner.watch(join.toBuilder().setGroup("mail/second").build()));
        var other =
                FeedServiceGrpc.newBlockingStub(user("curious", "read mail/")).withDeadlineAfter(PATIENCE);
        for (String guess : List.of("zz", "mai")) {
            ListGroupsRequest list = ListGroupsRequest.newBuilder()
                    .setPrefix(guess)
                    .setPageSize(1)
                    .build();
            var stranger = FeedServiceGrpc.newBlockingStub(caller("client")).withDeadlineAfter(PATIENCE);
            assertThat(stranger.listGroups(list).getNextPageToken()).as(guess).isEmpty();
            assertThat(other.listGroups(list.toBuilder().setPrefix("mail/").build())
                            .getNextPageToken())
                    .isEmpty();
        }
        assertThatThrownBy(() -> other.commit(commit)).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> other.watch(join).next()).hasMessageContaining("belongs to another user");
        var _ = FeedServiceGrpc.newBlockingStub(user("postmaster", "read-write mail/"))
                .withDeadlineAfter(PATIENCE)
                .commit(commit);
    }

    @Test
    void aUserOverItsLimitsIsToldWhenToRetry() throws Exception {
        Channel limited = user("limited", "read app/");
        manage("user limit limited --bytes-in-flight 1000");
        var open = FeedServiceGrpc.newBlockingV2Stub(limited)
                .watch(WatchRequest.newBuilder().setPrefix("app/").build());
        open.read();
        assertThat(whoAmI(limited)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        open.cancel("enough", null);
        Calls.await(PATIENCE, "its bytes are returned", () -> whoAmI(limited) == Status.Code.OK);
        manage("user limit limited --requests-per-second 1");
        GetManyRequest many = GetManyRequest.newBuilder()
                .addAllGets(Collections.nCopies(
                        500, GetRequest.newBuilder().setKey("app/k").build()))
                .build();
        var stub = ReplicationServiceGrpc.newBlockingStub(limited);
        stub.getMany(many);
        assertThatThrownBy(() -> stub.getMany(many))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(Calls.detail(failure, RetryInfo.class)
                                        .orElseThrow()
                                        .getRetryDelay()
                                        .getSeconds())
                                .isBetween(300L, 500L));
        assertThat(whoAmI(caller("reader"))).isEqualTo(Status.Code.OK);
    }

    @Test
    void theAuditLogHasCallersAndKeysButNoValuesAndNoSecrets() throws Exception {
        run(0, "put app/audited confidential --certs ~/writer");
        var _ = user("denied", "write app/");
        run(6, "put forbidden confidential --certs ~/denied");
        run(0, "cluster status --certs ~/operator");
        var _ = NodeServiceGrpc.newBlockingStub(caller("operator"))
                .getActivity(GetActivityRequest.getDefaultInstance());
        assertThatThrownBy(() -> ClusterServiceGrpc.newBlockingStub(caller("admin"))
                        .decommission(
                                DecommissionRequest.newBuilder().setNode("n9").build()))
                .hasMessageContaining("no member");
        run(6, "token revoke " + secrets.getFirst() + " --certs ~/n1");
        Calls.await(
                PATIENCE,
                "the lines are written",
                () -> audit("writes").contains("app/audited")
                        && audit("denied").contains("forbidden")
                        && audit("calls").contains("revoke_token: \\\"..."));
        assertThat(audit("calls"))
                .contains("user operator", "create_user")
                .containsPattern("user admin.*Decommission.*n9")
                .doesNotContainPattern("GetActivity.*OK");
        assertThat(audit("writes") + audit("denied") + audit("calls") + node.logLines() + manage("token list -o json"))
                .doesNotContain("confidential", Secrets.hash(secrets.getFirst()))
                .doesNotContain(secrets);
    }

    private static String audit(String kind) {
        try {
            return Files.readString(folder.resolve("data/n1/audit/" + kind + ".jsonl"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aWeakSuiteIsRefusedAndAFloodOfSettingsEndsItsConnection() throws Exception {
        SSLSocketFactory sockets = ((JdkSslContext) SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(folder.resolve("ca/ca.crt").toFile())
                        .build())
                .context()
                .getSocketFactory();
        try (SSLSocket weak = (SSLSocket) sockets.createSocket("localhost", node.port());
                SSLSocket flood = (SSLSocket) sockets.createSocket("localhost", node.port())) {
            weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"});
            assertThatThrownBy(weak::startHandshake).isInstanceOf(IOException.class);
            flood.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});
            flood.getOutputStream()
                    .write(("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\0\4\0\0\0\0\0".repeat(1000))
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(flood.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .contains("too many control frames");
        }
    }

    @Test
    void aRequestThatExpandsIsRefusedBeforeItIsParsed() throws Exception {
        JoinRequest join = JoinRequest.newBuilder()
                .addAllHosts(Collections.nCopies(1_000_000, "a"))
                .build();
        assertThatThrownBy(() -> SecurityServiceGrpc.newBlockingStub(withToken(""))
                        .withCompression("gzip")
                        .join(join))
                .hasMessageContaining("more than 16384 bytes");
        GetManyRequest gets = GetManyRequest.newBuilder()
                .addAllGets(Collections.nCopies(1_000_000, GetRequest.getDefaultInstance()))
                .build();
        for (String compression : List.of("gzip", "identity")) {
            var stub = ReplicationServiceGrpc.newBlockingStub(caller("admin")).withCompression(compression);
            assertThatThrownBy(() -> stub.getMany(gets)).hasMessageContaining("500000 fields");
            String large = compression.repeat(100_000);
            stub.put(PutRequest.newBuilder().setKey("large").setValue(large).build());
            assertThat(stub.get(GetRequest.newBuilder().setKey("large").build())
                            .getValues(0)
                            .getValue())
                    .isEqualTo(large);
        }
    }
}
