package io.dotkv.discovery;

import io.dotkv.net.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Looks up the seeds of a node, and registers the node where a seed asks for that.
 *
 * <p>Threading: any thread; only {@link #close} waits, for a limited time. A seed has at most one look-up under way, on
 * a thread of its own, so a service that hangs delays no other seed and piles nothing up.
 */
public final class Discovery implements AutoCloseable {
    /** Of a longer answer, so many are chosen at random. */
    static final int MAX_ADDRESSES = 64;

    private static final int MAX_ADDRESS_CHARS = 260;
    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Duration RENEWAL = Duration.ofSeconds(5);

    private final Duration deadline;
    private final Duration renewal;
    private final Map<String, SeedSource> sources = new HashMap<>();
    private final Map<String, CompletableFuture<List<String>>> underWay = new HashMap<>();
    private final List<EtcdGateway> gateways = new ArrayList<>();
    private final List<EtcdRegistration> registrations = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("dotkv-resolver").factory());

    /** Asks nobody yet. */
    public Discovery(DiscoverySettings settings) {
        this(settings, DEADLINE, RENEWAL);
    }

    Discovery(DiscoverySettings settings, Duration deadline, Duration renewal) {
        this.deadline = deadline;
        this.renewal = renewal;
        settings.distinct().forEach(seed -> sources.put(seed.toString(), sourceOf(seed, settings)));
    }

    private SeedSource sourceOf(Seed seed, DiscoverySettings settings) {
        DnsLookup dns = new DnsLookup(settings.dnsServer());
        return switch (seed) {
            case Seed.Address(HostPort address) -> () -> DnsLookup.bySystem(address);
            case Seed.DnsName(HostPort name) -> () -> dns.addresses(name);
            case Seed.SrvName(String name) -> () -> dns.services(name);
            case Seed.EtcdPrefix(var _, String prefix) -> {
                EtcdGateway reading = new EtcdGateway(settings.endpointsOf(prefix), settings.etcd());
                EtcdGateway writing = new EtcdGateway(settings.endpointsOf(prefix), settings.etcd());
                gateways.addAll(List.of(reading, writing));
                registrations.add(new EtcdRegistration(writing, prefix));
                yield () -> EtcdRegistration.addresses(reading, prefix);
            }
        };
    }

    /** Keeps this node registered from now on, in the background. */
    public synchronized void register(String node, HostPort address) {
        registrations.forEach(each -> each.start(node, address, renewal));
    }

    /**
     * The {@code host:port} that one of the {@linkplain DiscoverySettings#distinct seeds} stands for now.
     *
     * @return completes on any thread, within 3 s; the message of a failure is a sentence for the operator
     */
    public synchronized CompletionStage<List<String>> resolve(String seed) {
        if (threads.isShutdown()) {
            return CompletableFuture.failedStage(new IOException("the node stops"));
        }
        CompletableFuture<List<String>> answer = underWay.get(seed);
        if (answer == null || answer.isDone()) {
            answer = ask(Objects.requireNonNull(sources.get(seed)));
            underWay.put(seed, answer);
        }
        return answer.copy()
                .orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        failure instanceof TimeoutException
                                ? new IOException("the look-up took more than " + deadline.toMillis() + " ms")
                                : failure));
    }

    private CompletableFuture<List<String>> ask(SeedSource source) {
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                answer.complete(some(source.lookUp().stream().flatMap(Discovery::usable)));
            } catch (IOException | InterruptedException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private static Stream<String> usable(String address) {
        try {
            return address.length() > MAX_ADDRESS_CHARS
                    ? Stream.empty()
                    : Stream.of(HostPort.parse(address).reachable().toString());
        } catch (IllegalArgumentException noAddress) {
            return Stream.empty();
        }
    }

    /** All that are distinct, or a random choice if they are too many. */
    static <T> List<T> some(Stream<T> all) {
        List<T> distinct = new ArrayList<>(all.distinct().toList());
        if (distinct.size() <= MAX_ADDRESSES) {
            return distinct;
        }
        Collections.shuffle(distinct);
        return List.copyOf(distinct.subList(0, MAX_ADDRESSES));
    }

    /** Withdraws the registrations. If etcd does not answer within a second, they end with their leases. */
    @Override
    public void close() {
        synchronized (this) {
            threads.shutdownNow();
        }
        registrations.forEach(EtcdRegistration::close);
        gateways.forEach(EtcdGateway::close);
    }
}
