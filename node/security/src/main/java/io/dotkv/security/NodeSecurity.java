package io.dotkv.security;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.kernel.system.DurableFile;
import io.dotkv.proto.security.v1.Protection;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.server.Guard;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.limits.RequestSize;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.PeerNegotiator;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security of one process: its certificates and its password, and the checks of its calls. Without either, calls
 * are not checked. Any thread.
 */
public final class NodeSecurity implements Guard, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);
    private static final int CONNECTIONS_PER_ADDRESS = 1000;

    private final SecuritySettings settings;
    private final AccessTable table;
    private final PolicyRegister register = new PolicyRegister();
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("dotkv-security").factory(), new ThreadPoolExecutor.DiscardPolicy());
    private Optional<NodeCertificates> certificates = Optional.empty();
    private Optional<CertificateAuthority> authority = Optional.empty();
    private Optional<AccessControl> control = Optional.empty();
    private final Optional<PasswordCheck> passwords;
    private final AccessControl.Leniency leniency;
    private volatile boolean takesPlaintext = true;

    private NodeSecurity(SecuritySettings settings) {
        this.settings = settings;
        table = new AccessTable(settings.health().level, settings.reflection().level);
        passwords = settings.password().map(password -> new PasswordCheck(password, System::nanoTime));
        leniency = new AccessControl.Leniency(() -> takesPlaintext, !settings.requiresPassword());
    }

    /**
     * Reads the files that the settings name.
     *
     * @param userBytes how many bytes a user may have in flight by default
     */
    public static NodeSecurity open(SecuritySettings settings, Path data, long userBytes) throws IOException {
        NodeSecurity security = new NodeSecurity(settings);
        if (settings.certs().isEmpty()) {
            check(settings, data);
        }
        if (settings.checksCalls()) {
            security.protect(data, userBytes);
        }
        if (security.protection() == Protection.PASSWORD) {
            LOG.warn(
                    "A password protects this node, but its traffic is not encrypted: whoever can read the network sees the data and the password. See docs/operate/security.md.");
        }
        if (security.protection() == Protection.INSECURE) {
            LOG.warn(
                    "INSECURE: everybody who reaches this node can read, change and delete all data, and can act as a node. Traffic can be read on the network. See docs/operate/security.md.");
        }
        if (settings.jwtNamesAnyUser()) {
            LOG.warn(
                    "The subject of a JWT can name any user, also an admin. Keep the users of the issuer apart with --jwt-user-prefix. See docs/operate/security.md.");
        }
        return security;
    }

    /** Refuses the files that {@link #open} would refuse, and writes none. */
    public static void check(SecuritySettings settings, Path data) throws IOException {
        if (settings.certs().isEmpty()) {
            if (!settings.isInsecure() && Files.exists(markIn(data))) {
                throw new IOException("security is enabled in its cluster, so it needs --certs");
            }
            return;
        }
        NodeCertificates own =
                new NodeCertificates(settings.certs().get(), revocationsIn(data, new PolicyRegister())::refuses);
        if (settings.jwt().isPresent()) {
            var _ = verifier(settings.jwt().get(), own.name().cluster());
        }
        if (settings.authority().isPresent()) {
            var _ = new CertificateAuthority(settings.authority().get());
        }
    }

    private static Revocations revocationsIn(Path data, PolicyRegister register) throws IOException {
        return new Revocations(data.resolve("revoked-certificates"), register);
    }

    /** Keeps a restarted node closed until it has learned the policy. */
    private static Path markIn(Path data) {
        return data.resolve("security-enabled");
    }

    private void protect(Path data, long userBytes) throws IOException {
        Revocations revoked = revocationsIn(data, register);
        if (settings.certs().isPresent()) {
            NodeCertificates own = new NodeCertificates(settings.certs().get(), revoked::refuses);
            takesPlaintext = settings.isInsecure() && Files.notExists(markIn(data));
            certificates = Optional.of(own);
        }
        String cluster = certificates.map(own -> own.name().cluster()).orElse("");
        Optional<JwtVerifier> jwt = settings.jwt().isEmpty()
                ? Optional.empty()
                : Optional.of(verifier(settings.jwt().get(), cluster));
        authority = settings.authority().isEmpty()
                ? Optional.empty()
                : Optional.of(new CertificateAuthority(settings.authority().get()));
        AuditTrail audit =
                new AuditTrail(settings.auditFolder().orElse(data.resolve("audit")), settings.auditedPrefixes());
        AccessControl checks = new AccessControl(
                table,
                new Authenticator(
                        cluster,
                        register,
                        jwt,
                        settings.jwt().flatMap(SecuritySettings.Jwt::userPrefix).orElse(""),
                        revoked,
                        passwords),
                audit,
                leniency,
                userBytes);
        control = Optional.of(checks);
        certificates.ifPresent(own -> {
            everySecond(() -> closeIfEnabled(markIn(data)));
            everySecond(revoked::save);
            everySecond(own::reload);
        });
        everySecond(checks::tick);
        register.onChange(() -> {
            checks.nextRound();
            timer.execute(logged(checks::recheck));
        });
        passwords.ifPresent(check -> everySecond(check::reload));
        jwt.ifPresent(verifier -> everySecond(verifier::reload));
    }

    private static JwtVerifier verifier(SecuritySettings.Jwt jwt, String cluster) throws IOException {
        return new JwtVerifier(jwt.keys(), jwt.issuer(), jwt.audience().orElse(cluster));
    }

    private void everySecond(Runnable task) {
        var _ = timer.scheduleWithFixedDelay(logged(task), 1, 1, TimeUnit.SECONDS);
    }

    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("unexpected error in a security check", e);
            }
        };
    }

    private void closeIfEnabled(Path mark) {
        if (register.known().filter(policy -> policy.message().getEnabled()).isPresent() && Files.notExists(mark)) {
            takesPlaintext = false;
            try {
                new DurableFile(mark, 1).write(new byte[0]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            LOG.info("Security is enabled: this node requires TLS and credentials.");
        }
    }

    /** Applies the policy of this cluster from now on. */
    public void follow(Cluster cluster) {
        register.follow(cluster);
    }

    /**
     * Authenticates a client of any protocol, or refuses with a {@link DeniedException}.
     *
     * @param authorization the header of that name; without it, the certificate of the connection counts
     */
    public Principal login(OpenConnection connection, @Nullable String authorization) {
        return control.<Principal>map(checks -> checks.login(connection, authorization))
                .orElse(Principal.ANONYMOUS);
    }

    /** Whether a client can log in by a token or a password. */
    public boolean checksCalls() {
        return control.isPresent();
    }

    /** Whether a client may read the metrics. They need credentials only if the node has a password. */
    public boolean admitsToMetrics(OpenConnection connection, @Nullable String authorization) {
        return !settings.requiresPassword() || control.orElseThrow().admits(connection, authorization);
    }

    /** Lets this node and others work for each other's clients. */
    public Vouchers vouchers() {
        return control.<Vouchers>map(checks -> new PolicyVouchers(checks, register))
                .orElse(Vouchers.NONE);
    }

    /** Writes a denial that no wrapper of the client API has seen into the audit log. */
    public void record(RequestContext context, DeniedException denial) {
        control.ifPresent(
                checks -> checks.audit().denied(AuditTrail.CallInfo.of(context), denial.reason(), denial.getMessage()));
    }

    /** Counts the bytes of one connection of a client. gRPC counts those of each call by itself. */
    public BytesInFlight bytesOf(Principal client) {
        return client instanceof Login login ? login.countBytes() : BytesInFlight.UNLIMITED;
    }

    /** The client of the present gRPC call of a {@linkplain #guard guarded} service. */
    public static Principal caller() {
        return Login.KEY.get();
    }

    /** Denies the operations for which their caller lacks a role. */
    public ClientApi authorized(ClientApi next) {
        return control.<ClientApi>map(checks -> new AuthorizedApi(checks, next)).orElse(next);
    }

    /** Denies the operations that exceed the rate of their user. */
    public ClientApi rateLimited(ClientApi next) {
        return control.<ClientApi>map(checks -> new RateLimitedApi(checks, next))
                .orElse(next);
    }

    /** Writes operations into the audit log. */
    public ClientApi audited(ClientApi next) {
        return control.<ClientApi>map(checks -> new AuditedApi(checks.audit(), next))
                .orElse(next);
    }

    @Override
    public ServerServiceDefinition guard(ServerServiceDefinition service) {
        service.getMethods().forEach(method -> table.of(method.getMethodDescriptor()));
        return control.map(checks -> ServerInterceptors.intercept(service, checks))
                .orElse(service);
    }

    /** The requests of nodes and admins are not examined. */
    @Override
    public InputStream bounded(MethodDescriptor<?, ?> method, InputStream request, int maxBytes) {
        AccessLevel level = table.of(method).level();
        if (level == AccessLevel.NODE
                || level == AccessLevel.ADMIN
                || !(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
            return request;
        }
        return RequestSize.checked(
                request,
                schema.getMethodDescriptor().getInputType(),
                level == AccessLevel.ANYONE ? RequestSize.SMALL_BYTES : maxBytes);
    }

    @Override
    public NettyChannelBuilder secure(NettyChannelBuilder builder) {
        certificates.ifPresentOrElse(
                own -> InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                        builder, () -> new PeerNegotiator(own, () -> takesPlaintext)),
                builder::usePlaintext);
        passwords.ifPresent(check -> builder.intercept(sending(check)));
        return builder;
    }

    private ClientInterceptor sending(PasswordCheck check) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        if (takesPlaintext) {
                            headers.put(Authenticator.HEADER, check.header());
                        }
                        super.start(listener, headers);
                    }
                };
            }
        };
    }

    @Override
    public BindableService service() {
        return new SecurityGrpcService(register, certificates, authority, this::protection, settings);
    }

    @Override
    public Optional<NodeCertificates> certificates() {
        return certificates;
    }

    public Protection protection() {
        if (!leniency.isOpen()) {
            return takesPlaintext ? Protection.PASSWORD : Protection.ENFORCED;
        }
        return settings.isInsecure() ? Protection.INSECURE : Protection.LOOPBACK;
    }

    @Override
    public int connectionsPerAddress() {
        return settings.connectionsPerAddress()
                .orElse(certificates.isPresent() ? CONNECTIONS_PER_ADDRESS : Integer.MAX_VALUE);
    }

    /** How many calls were denied since the start. */
    public Map<String, Long> deniedByReason() {
        return control.map(checks -> checks.audit().deniedByReason()).orElse(Map.of());
    }

    /** How many lines of the audit log were dropped since the start. */
    public long droppedAuditLines() {
        return control.map(checks -> checks.audit().dropped()).orElse(0L);
    }

    @Override
    public void close() {
        timer.shutdown();
        control.ifPresent(checks -> checks.audit().close());
    }
}
