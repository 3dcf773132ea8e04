package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.Phase;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes of the cluster from the given ones, follows the layout, and knows which nodes answer.
 *
 * <p>A given endpoint is always used. An address that a member publishes may mean another machine where the client is,
 * or none, as behind a tunnel or outside of a container's network. So it is used only after it has answered as that
 * member, and each call to it names the member. A node that has failed a call comes last until it answers a probe.
 *
 * <p>In a cluster with regions, the client is at home in the region of the first given endpoint whose region it knows.
 * It finds only the nodes of that region. Given endpoints of other regions come after all nodes at home that answer.
 *
 * <p>Threading: the I/O thread; others read the {@link Routes}.
 */
final class Discovery implements Nodes {
    private static final Metadata.Key<String> TO = Metadata.Key.of("dotkv-to", Metadata.ASCII_STRING_MARSHALLER);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long TICK_MILLIS = 250;
    private static final int TICKS_BETWEEN_SURVEYS = 8;

    /** An address that has never answered is probed ever more rarely. */
    private static final int MOST_TICKS_BETWEEN_PROBES = 120;

    private final Channels channels;
    private final Map<Endpoint, Contact> contacts = new LinkedHashMap<>();
    private final Map<Endpoint, ClientInterceptor> addressing = new ConcurrentHashMap<>();
    private volatile Routes routes;
    private List<List<String>> layout = List.of();
    private List<String> rules = List.of();
    private String clusterId = "";
    private long layoutVersion;
    private boolean isFetchingLayout;
    private long ticks;
    private @Nullable Future<?> timer;

    /** What the client knows of one address. */
    private static final class Contact {
        final Endpoint endpoint;
        final boolean isGiven;
        String node = "";

        /** Of a given endpoint; empty while it is not known, and without regions. Once known, it stays. */
        String region = "";

        boolean isUsable;
        boolean isAnswering;
        boolean isProbed;
        long nextProbeTick;
        int silentProbes;

        Contact(Endpoint endpoint, boolean isGiven) {
            this.endpoint = endpoint;
            this.isGiven = isGiven;
            this.isUsable = isGiven;
            this.isAnswering = isGiven;
        }
    }

    Discovery(List<Endpoint> given, Channels channels) {
        this.channels = channels;
        given.forEach(endpoint -> contacts.put(endpoint, new Contact(endpoint, true)));
        routes = new Routes(given, Map.of(), layout, rules);
    }

    @Override
    public void start() {
        timer = channels.loop().scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        List.copyOf(contacts.values()).forEach(this::probe);
    }

    @Override
    public void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
        contacts.clear();
    }

    @Override
    public List<Endpoint> inOrderFor(@Nullable ByteString key) {
        return routes.inOrderFor(key);
    }

    @Override
    public Channel addressed(Endpoint endpoint, Channel channel) {
        ClientInterceptor header = addressing.get(endpoint);
        return header == null ? channel : ClientInterceptors.intercept(channel, header);
    }

    @Override
    public void failed(CallFailed failure) {
        Contact contact = contacts.get(failure.endpoint());
        if (contact != null && contact.isAnswering && failure.isOutage()) {
            contact.isAnswering = false;
            publish();
        }
    }

    /** Probes those that do not answer, and asks the others in turn what has changed. */
    private void tick() {
        ticks++;
        List<Contact> answering = new ArrayList<>();
        for (Contact contact : List.copyOf(contacts.values())) {
            if (contact.isAnswering) {
                answering.add(contact);
            } else if (ticks >= contact.nextProbeTick) {
                probe(contact);
            }
        }
        if (!answering.isEmpty() && (ticks % TICKS_BETWEEN_SURVEYS == 0)) {
            probe(answering.get((int) (ticks / TICKS_BETWEEN_SURVEYS % answering.size())));
        }
    }

    private <Q extends Message, R> CompletableFuture<R> ask(Contact contact, MethodDescriptor<Q, R> method, Q request) {
        return new UnaryAttempt<>(Call.read(method, request), contact.endpoint, channels.loop())
                .start(addressed(contact.endpoint, channels.to(contact.endpoint)), PROBE_NANOS, PROBE_NANOS);
    }

    private void probe(Contact contact) {
        if (contact.isProbed) {
            return;
        }
        contact.isProbed = true;
        var unused = ask(contact, ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance())
                .whenComplete((cluster, thrown) -> {
                    contact.isProbed = false;
                    if (contacts.get(contact.endpoint) == contact) {
                        probed(contact, cluster, thrown);
                    }
                });
    }

    private void probed(Contact contact, @Nullable GetClusterResponse cluster, @Nullable Throwable thrown) {
        boolean answers;
        if (cluster == null) {
            // A process without the cluster layer, or one that refuses this user, is up all the same.
            answers = contact.isUsable && thrown instanceof CallFailed failure && !failure.isOutage();
        } else {
            answers = contact.isGiven
                    || (cluster.getClusterId().equals(clusterId)
                            && cluster.getAnsweredBy().equals(contact.node));
            contact.isUsable = answers;
        }
        boolean hasChanged = answers != contact.isAnswering;
        contact.isAnswering = answers;
        contact.silentProbes = contact.isUsable ? 0 : contact.silentProbes + 1;
        contact.nextProbeTick =
                ticks + (long) Math.min(MOST_TICKS_BETWEEN_PROBES, Math.scalb(1.0, contact.silentProbes));
        if (answers && cluster != null && cluster.getPhase() == Phase.FORMED) {
            hasChanged |= !contact.node.equals(cluster.getAnsweredBy());
            contact.node = cluster.getAnsweredBy();
            hasChanged |= learn(contact, cluster);
        }
        if (hasChanged || (cluster != null && !answers)) {
            publish();
        }
    }

    /** Returns whether the contacts or the layout have changed. */
    private boolean learn(Contact source, GetClusterResponse cluster) {
        boolean isNew = !cluster.getClusterId().equals(clusterId);
        if (isNew) {
            clusterId = cluster.getClusterId();
            layout = List.of();
            layoutVersion = 0;
            keepOnly(Map.of());
            contacts.values().forEach(contact -> contact.region = "");
        }
        boolean hasLocated = locateGiven(cluster);
        if (cluster.getLayoutVersion() < layoutVersion) {
            return hasLocated;
        }
        Map<Endpoint, String> published = published(cluster, home());
        boolean hasDropped = keepOnly(published);
        published.forEach(this::add);
        if (cluster.getLayoutVersion() > layoutVersion && !isFetchingLayout) {
            fetchLayout(source);
        }
        return isNew || hasDropped || hasLocated;
    }

    /** Finds the regions of the given endpoints by name or by address. Returns whether one was found. */
    private boolean locateGiven(GetClusterResponse cluster) {
        boolean hasLocated = false;
        for (Contact contact : contacts.values()) {
            if (contact.isGiven && contact.region.isEmpty() && cluster.getRegionsCount() > 0) {
                contact.region = cluster.getMembersList().stream()
                        .filter(member -> contact.node.isEmpty()
                                ? member.getAddresses().getReplication().equals(contact.endpoint.toString())
                                : member.getNode().equals(contact.node))
                        .map(Member::getRegion)
                        .findFirst()
                        .orElse("");
                hasLocated |= !contact.region.isEmpty();
            }
        }
        return hasLocated;
    }

    /** Empty if no node is farther away than another. */
    private String home() {
        return contacts.values().stream()
                .map(contact -> contact.region)
                .filter(region -> !region.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static Map<Endpoint, String> published(GetClusterResponse cluster, String home) {
        Map<Endpoint, String> published = new LinkedHashMap<>();
        for (Member member : cluster.getMembersList()) {
            try {
                if (home.isEmpty() || member.getRegion().equals(home)) {
                    published.put(Endpoint.parse(member.getAddresses().getReplication()), member.getNode());
                }
            } catch (IllegalArgumentException noAddress) {
                // The member takes no calls of clients.
            }
        }
        return published;
    }

    private boolean keepOnly(Map<Endpoint, String> published) {
        List<Contact> gone = contacts.values().stream()
                .filter(contact -> !contact.isGiven && !contact.node.equals(published.get(contact.endpoint)))
                .toList();
        for (Contact contact : gone) {
            contacts.remove(contact.endpoint);
            addressing.remove(contact.endpoint);
            channels.retire(contact.endpoint);
        }
        return !gone.isEmpty();
    }

    private void add(Endpoint endpoint, String node) {
        if (contacts.containsKey(endpoint)
                || contacts.values().stream().anyMatch(known -> known.isAnswering && known.node.equals(node))) {
            return;
        }
        Contact contact = new Contact(endpoint, false);
        contact.node = node;
        Metadata headers = new Metadata();
        headers.put(
                TO,
                URLEncoder.encode(clusterId, StandardCharsets.UTF_8) + "/"
                        + URLEncoder.encode(node, StandardCharsets.UTF_8));
        addressing.put(endpoint, MetadataUtils.newAttachHeadersInterceptor(headers));
        contacts.put(endpoint, contact);
        probe(contact);
    }

    private void fetchLayout(Contact source) {
        isFetchingLayout = true;
        String of = clusterId;
        var unused = ask(source, ClusterServiceGrpc.getGetLayoutMethod(), GetLayoutRequest.getDefaultInstance())
                .whenComplete((fetched, thrown) -> {
                    isFetchingLayout = false;
                    if (fetched != null && of.equals(clusterId) && !contacts.isEmpty()) {
                        layoutVersion = fetched.getVersion();
                        rules = fetched.getPartitionByList();
                        layout = fetched.getPartitionsList().stream()
                                .map(partition -> List.copyOf(partition.getNodesList()))
                                .toList();
                        publish();
                    }
                });
    }

    private void publish() {
        String home = home();
        Predicate<Contact> isFar = contact -> !contact.region.isEmpty() && !contact.region.equals(home);
        List<Contact> usable = contacts.values().stream()
                .filter(contact -> contact.isUsable)
                .sorted(Comparator.comparing((Contact contact) -> !contact.isAnswering)
                        .thenComparing(isFar::test))
                .toList();
        Map<String, Endpoint> answering = new HashMap<>();
        usable.stream()
                .filter(contact -> contact.isAnswering && !isFar.test(contact))
                .forEach(contact -> answering.putIfAbsent(contact.node, contact.endpoint));
        routes = new Routes(usable.stream().map(contact -> contact.endpoint).toList(), answering, layout, rules);
    }
}
