package io.dotkv.redis.travel;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.transaction.TransactionCommands;
import io.dotkv.redis.travel.ProgramLines.Inlet;
import io.dotkv.redis.travel.ProgramLines.Outlet;
import io.dotkv.redis.travel.ProgramOutcome.NotBegun;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the programs that other nodes send, each in a session of its own and in the name of its user. It does so even if
 * this node takes another one for the home, and never sends a program on. Any thread.
 */
public final class ProgramHost {

    private static final String RPC = "redis";

    /** The memory that a program takes in addition to its requests. */
    private static final long VISIT_BYTES = 4 << 10;

    private final Sessions sessions;
    private final Databases databases;
    private final TravelPorts ports;
    private final BooleanSupplier isServing;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private int running;
    private boolean isFinishing;

    public ProgramHost(Sessions sessions, TravelPorts ports, BooleanSupplier isServing) {
        this.sessions = sessions;
        this.databases = sessions.databases();
        this.ports = ports;
        this.isServing = isServing;
    }

    /**
     * Takes a line that another node has opened.
     *
     * @param node the name of that node
     * @param peer the caller, as the transport has authenticated it
     * @param scheduler on which the sessions of the line's programs run
     */
    public Inlet<ToHome> accept(String node, Principal peer, Scheduler scheduler, Outlet<FromHome> answers) {
        return new GuestLine(node, peer, scheduler, answers);
    }

    /** Refuses further programs. The future completes when those that have begun are answered. */
    public CompletableFuture<Void> finish() {
        synchronized (this) {
            isFinishing = true;
            running++;
        }
        leave(0);
        return finished;
    }

    private synchronized boolean enter(long bytes) {
        ByteBudget room = databases.room();
        if (isFinishing || !room.tryTake(bytes)) {
            return false;
        }
        running++;
        return true;
    }

    private void leave(long bytes) {
        databases.room().release(bytes);
        synchronized (this) {
            if (--running > 0 || !isFinishing) {
                return;
            }
        }
        finished.complete(null);
    }

    /** The programs of one line. They go on if it breaks. */
    private final class GuestLine implements Inlet<ToHome> {

        private final String node;
        private final Principal peer;
        private final Scheduler scheduler;
        private final Outlet<FromHome> answers;

        /** On the scheduler. */
        private final LinkedHashMap<Long, Visit> visits = new LinkedHashMap<>();

        private volatile boolean isBroken;

        /** Whether this node served at the last ping. A ping comes shortly before each program. */
        private volatile boolean wasServing = isServing.getAsBoolean();

        GuestLine(String node, Principal peer, Scheduler scheduler, Outlet<FromHome> answers) {
            this.node = node;
            this.peer = peer;
            this.scheduler = scheduler;
            this.answers = answers;
        }

        @Override
        public void received(ToHome message) {
            switch (message) {
                case ToHome.Ping _ -> {
                    wasServing = isServing.getAsBoolean();
                    answers.send(new FromHome.Pong(databases.clock().monotonicNanos()));
                }
                case ToHome.Run run -> scheduler.execute(() -> begin(run));
                case ToHome.Proceed(long id) ->
                    scheduler.execute(() -> {
                        Visit visit = visits.get(id);
                        if (visit != null) {
                            visit.proceed(true);
                        }
                    });
            }
        }

        @Override
        public void broken() {
            isBroken = true;
            scheduler.execute(() -> List.copyOf(visits.sequencedValues()).forEach(visit -> visit.proceed(false)));
        }

        private void begin(ToHome.Run run) {
            TravellingProgram travelled = run.program();
            Visit visit = new Visit(run.id(), node, travelled.client().slowMicros(), answers, scheduler);
            if (databases.clock().monotonicNanos() - run.latestNanos() > 0) {
                visit.end(NotBegun.LATE);
                return;
            }
            ClientProgram program = travelled.program();
            List<Request> scripts = TravelRules.scriptsOf(program, sessions.commands());
            Session session = scripts == null ? null : sessionFor(travelled, visit);
            if (scripts == null || session == null) {
                visit.end(NotBegun.UNABLE);
                return;
            }
            NotBegun refusal = scripts.isEmpty() ? null : ports.scripts().admit(session, scripts, travelled.scripts());
            long bytes = VISIT_BYTES + program.sizeBytes();
            if (refusal != null || !enter(bytes)) {
                visit.end(Objects.requireNonNullElse(refusal, NotBegun.UNABLE));
                return;
            }
            visits.put(run.id(), visit);
            var _ = session.caller().guard(() -> run(session, program)).thenAccept(reply -> {
                visits.remove(run.id());
                visit.end(new ProgramOutcome.Done(
                        reply, session.caller().footprint(), ports.scripts().compiledFor(session)));
                leave(bytes);
            });
        }

        /** Null if this node cannot run a program as the node of its client would. */
        private @Nullable Session sessionFor(TravellingProgram travelled, Visit visit) {
            int database = travelled.program().database();
            if (isBroken
                    || answers.isBehind()
                    || !wasServing
                    || database < 0
                    || database >= databases.count()
                    || !travelled.terms().equals(TravellingProgram.Terms.of(databases, ports.bus()))) {
                return null;
            }
            TravellingProgram.Client client = travelled.client();
            Principal user = ports.users().admit(peer, client.user());
            if (user == null) {
                return null;
            }
            Session session = sessions.openFor(
                    visit, scheduler, new RequestContext(user, client::address, RPC, RPC, TraceContext.NONE));
            session.select(database);
            session.caller().copies(client.copies());
            return session;
        }

        private static CompletionStage<Reply> run(Session session, ClientProgram program) {
            if (program.isTransaction()) {
                return TransactionCommands.runTravelled(session, program);
            }
            Request request = program.requests().getFirst();
            return session.run(
                    Objects.requireNonNull(
                            session.commands().find(request.words().getFirst())),
                    request);
        }
    }
}
