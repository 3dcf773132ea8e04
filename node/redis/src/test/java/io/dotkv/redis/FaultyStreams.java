package io.dotkv.redis;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramStreams;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.IssuedTicket;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The way of one node's programs to their homes. It notes what it carries, and fails as a test tells it to. */
public final class FaultyStreams implements ProgramStreams, CommandHome {

    private final ProgramStreams lines;
    private final CommandHome home;
    private final List<String> sentTo = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final List<Runnable> breaks = new ArrayList<>();
    private Predicate<Object> isHeld = _ -> false;
    private @Nullable NodeId next;
    private int counted;
    private boolean hasTickets = true;

    FaultyStreams(ProgramStreams lines, CommandHome home) {
        this.lines = lines;
        this.home = home;
    }

    /** The home of each program that was sent. */
    public List<String> sentTo() {
        return sentTo;
    }

    /** How many programs count for the choice of the home. */
    public int counted() {
        return counted;
    }

    /** From now on, the chosen messages of both directions wait for {@link #release}. */
    public void hold(Predicate<Object> chosen) {
        isHeld = chosen;
    }

    public void release() {
        isHeld = _ -> false;
        List.copyOf(held).forEach(Runnable::run);
        held.clear();
    }

    /** From now on, programs travel as at the level {@code ONE}, or beside a member of the last release. */
    public void issueNoTickets() {
        hasTickets = false;
    }

    public void breakAll() {
        breaks.forEach(Runnable::run);
        breaks.clear();
    }

    /** From now on the node finds all other members silent, and takes this one for the home. */
    public void passOverTo(String member) {
        next = new NodeId(member);
    }

    @Override
    public Sender<ToHome> open(NodeId member, Receiver<FromHome> answers) {
        Sender<ToHome> outlet = Objects.requireNonNull(lines.open(member, new Receiver<>() {
            @Override
            public void received(FromHome message) {
                pass(message, () -> answers.received(message));
            }

            @Override
            public void broken() {
                answers.broken();
            }
        }));
        breaks.add(outlet::close);
        return new Sender<>() {
            @Override
            public void send(ToHome message) {
                if (message instanceof ToHome.Run) {
                    sentTo.add(member.name());
                }
                pass(message, () -> outlet.send(message));
            }

            @Override
            public boolean isBehind() {
                return outlet.isBehind();
            }

            @Override
            public void close() {
                outlet.close();
            }
        };
    }

    private void pass(Object message, Runnable delivery) {
        if (isHeld.test(message)) {
            held.add(delivery);
        } else {
            delivery.run();
        }
    }

    @Override
    public Optional<NodeId> current(Consistency level) {
        return next == null ? home.current(level) : Optional.of(next);
    }

    @Override
    public Optional<Partitioning> partitioning() {
        return home.partitioning();
    }

    @Override
    public boolean awaitsHandover(Consistency level, int database) {
        return false;
    }

    @Override
    public long layoutVersion() {
        return 0;
    }

    @Override
    public boolean shareRegion(int first, int second) {
        return true;
    }

    @Override
    public boolean existsForStored(Consistency level, int database, List<Key> keys) {
        return exists(level, database, keys.stream().map(DatabaseKeys::nameOf).toList());
    }

    @Override
    public boolean exists(Consistency level, int database, List<Bytes> keys) {
        return current(level).isPresent();
    }

    @Override
    public Optional<NodeId> hostOf(Consistency level, int database, List<Bytes> keys) {
        return current(level);
    }

    @Override
    public Optional<IssuedTicket> ticketFor(Consistency level, int database, List<Bytes> keys) {
        return hasTickets ? home.ticketFor(level, database, keys) : Optional.empty();
    }

    @Override
    public BitSet ownSlots(Consistency level, int database) {
        return home.ownSlots(level, database);
    }

    @Override
    public boolean responds(NodeId member) {
        return next == null ? home.responds(member) : member.equals(next);
    }

    @Override
    public void countProgram() {
        counted++;
    }
}
