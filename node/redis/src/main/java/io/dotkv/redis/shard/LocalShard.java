package io.dotkv.redis.shard;

import io.dotkv.bus.Bus;
import io.dotkv.kernel.Bytes;
import io.dotkv.net.HostPort;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.SlotSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** This node as a shard. Several times a second it makes its {@link SlotMap} anew, and tells its offer. Any thread. */
public final class LocalShard {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** For so long a former home redirects nobody, because other nodes may still send clients to it. */
    private static final long FORMER_HOME_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** For so long a new scan covers lost slots if no node is scanned. The news of a scan spreads within this time. */
    private static final long UNSCANNED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The same while nodes are scanned. A client may have finished with the slots' next primary already. */
    private static final long SCANNED_NANOS = TimeUnit.HOURS.toNanos(12);

    /** The longest pause of a client that scans the primaries one after the other. */
    private static final long SCAN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ShardPorts ports;
    private final OfferBoard board;
    private final ExpectedRepeats repeats;
    private final RecentSlots recentHomes = new RecentSlots();
    private final RecentSlots recentlyCovered = new RecentSlots();
    private final LongAdder passedOn = new LongAdder();
    private volatile ShardView view;
    private volatile long ownScanNanos;
    private volatile boolean isAdvertised;
    private long anyScanNanos;
    private HostPort own = new HostPort("localhost", 0);
    private boolean isOpen;

    /**
     * What connections go by until the next look.
     *
     * @param homes the slots of which this node is the home
     * @param kept the slots whose commands are not redirected
     * @param scanned the slots of a new scan
     */
    record ShardView(SlotMap map, SlotSet homes, SlotSet kept, SlotSet scanned) {}

    public LocalShard(ShardPorts ports, Bus bus) {
        this(ports, new BusOfferBoard(bus));
    }

    LocalShard(ShardPorts ports, OfferBoard board) {
        this.ports = ports;
        this.board = board;
        this.repeats = new ExpectedRepeats(ports.clock());
        this.anyScanNanos = ports.clock().monotonicNanos() - SCAN_PAUSE_NANOS;
        this.ownScanNanos = anyScanNanos;
        this.view =
                new ShardView(new SlotMap(ports.self(), own, null, List.of()), SlotSet.NONE, SlotSet.ALL, SlotSet.ALL);
    }

    /**
     * Begins to offer the port.
     *
     * @param advertised where clients reach it, if the operator has said that
     */
    public synchronized void start(HostPort listening, Optional<HostPort> advertised) {
        own = advertised.orElse(listening);
        isAdvertised = advertised.isPresent();
        isOpen = true;
        board.onChange(repeats::expect);
        lookAgainAndAgain();
    }

    /** Ends the offer, so that no node sends clients here. */
    public synchronized void stop() {
        isOpen = false;
        board.announce(null);
    }

    /**
     * @param reachedHost the address of this machine at which the connection has arrived
     * @param needsOneShard whether its library cannot cope with several ranges of slots at one primary
     */
    public ShardClient connect(String reachedHost, BooleanSupplier needsOneShard) {
        return new ShardClient(this, reachedHost, needsOneShard);
    }

    void changedFunctions(Request request) {
        Bytes digest = ExpectedRepeats.digestOf(request);
        board.tellChange(digest);
        var _ = repeats.take(digest);
    }

    boolean takeRepeat(Request request) {
        return repeats.take(ExpectedRepeats.digestOf(request));
    }

    /** Takes note at once that the node has begun or ceased to serve. */
    public synchronized void lookNow() {
        if (isOpen) {
            look(ports.clock().monotonicNanos());
        }
    }

    private synchronized void lookAgainAndAgain() {
        if (isOpen) {
            var _ = ports.scheduler().schedule(this::lookAgainAndAgain, LOOK_NANOS);
            look(ports.clock().monotonicNanos());
        }
    }

    private void look(long nowNanos) {
        List<ShardOffer> heard = board.heard().stream().filter(this::responds).toList();
        boolean canServe = ports.canServe().getAsBoolean();
        SlotSet homes = canServe ? ports.homes().get() : SlotSet.NONE;
        SlotMap map = new SlotMap(ports.self(), own, canServe ? homes : null, heard);
        boolean isScanned = nowNanos - ownScanNanos < SCAN_PAUSE_NANOS;
        if (isScanned || heard.stream().anyMatch(ShardOffer::isScanned)) {
            anyScanNanos = nowNanos;
        }
        long coveredNanos = nowNanos - anyScanNanos < SCAN_PAUSE_NANOS ? SCANNED_NANOS : UNSCANNED_NANOS;
        // The node answers for its slots before any other node can name it for them.
        view = new ShardView(
                map,
                homes,
                recentHomes.update(homes, FORMER_HOME_NANOS, nowNanos),
                recentlyCovered.update(map.covered(), coveredNanos, nowNanos));
        board.announce(canServe ? new ShardOffer(ports.self(), own, homes, map.listed(), isScanned) : null);
    }

    ShardView view() {
        return view;
    }

    boolean responds(ShardOffer offer) {
        return ports.responds().test(offer.node());
    }

    boolean isAdvertised() {
        return isAdvertised;
    }

    void noteScan() {
        ownScanNanos = ports.clock().monotonicNanos();
    }

    LongAdder passedOn() {
        return passedOn;
    }
}
