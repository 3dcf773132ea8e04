package io.dotkv.redis.forward;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.HostedCall;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import io.dotkv.redis.forward.ProgramStreams.Receiver;
import io.dotkv.redis.forward.ProgramStreams.Sender;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.ScriptPipeline;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.transaction.TransactionCommands;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.RequestContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the programs that other nodes forward, each in a session of its own and in the name of its user. It runs them
 * even if this node believes that another node is the home, and never forwards a program again. Any thread.
 */
public final class ProgramHost {

    private static final String RPC = "redis";

    /** The memory that a program takes in addition to its requests. */
    private static final long PROGRAM_BYTES = 4 << 10;

    /** The large replies that wait for their commits have at most so many bytes for each stream. */
    private static final long ADMITTED_REPLY_BYTES = 4 << 20;

    private final Sessions sessions;
    private final Databases databases;
    private final ForwardingPorts ports;
    private final BooleanSupplier isServing;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private int running;
    private boolean isFinishing;

    public ProgramHost(Sessions sessions, ForwardingPorts ports, BooleanSupplier isServing) {
        this.sessions = sessions;
        this.databases = sessions.databases();
        this.ports = ports;
        this.isServing = isServing;
    }

    /**
     * Takes a stream that another node has opened.
     *
     * @param node the name of that node
     * @param peer the caller, as the transport has authenticated it
     * @param scheduler on which the sessions of the stream's programs run
     */
    public Receiver<ToHome> accept(String node, Principal peer, Scheduler scheduler, Sender<FromHome> answers) {
        return new IncomingStream(node, peer, scheduler, answers);
    }

    /** Refuses further programs. The future completes when the programs that have begun are answered. */
    public CompletableFuture<Void> finish() {
        synchronized (this) {
            isFinishing = true;
            running++;
        }
        leave();
        return finished;
    }

    private synchronized boolean enter(MemoryAccount.Reservation held, long bytes) {
        if (isFinishing || !held.tryGrowTo(bytes)) {
            return false;
        }
        running++;
        return true;
    }

    private void leave() {
        synchronized (this) {
            if (--running > 0 || !isFinishing) {
                return;
            }
        }
        finished.complete(null);
    }

    /** Whether this node has stopped serving, and so a program has changed nothing. Another node can run it. */
    private boolean hasFailedByStop(Reply reply) {
        return Reply.hasCause(reply, Reply.Cause.NOT_APPLIED) && !isServing.getAsBoolean();
    }

    /** The programs of one stream. They keep running if the stream breaks. */
    private final class IncomingStream implements Receiver<ToHome> {

        private final HostedProgram.Origin origin;
        private final Principal peer;
        private final Scheduler scheduler;
        private final Sender<FromHome> answers;

        /** The running programs by their ids. It is used only on the scheduler. */
        private final LinkedHashMap<Long, HostedProgram> hostedPrograms = new LinkedHashMap<>();

        private volatile boolean isBroken;

        /**
         * Whether this node was serving requests at the last ping. If not, it refuses the programs of this stream. The
         * value is recent enough, because the other node sends a program only within half a second after the answer to
         * a ping.
         */
        private volatile boolean wasServing = isServing.getAsBoolean();

        IncomingStream(String node, Principal peer, Scheduler scheduler, Sender<FromHome> answers) {
            this.origin = new HostedProgram.Origin(node, answers, new ByteBudget(ADMITTED_REPLY_BYTES), scheduler);
            this.peer = peer;
            this.scheduler = scheduler;
            this.answers = answers;
        }

        @Override
        public void received(ToHome message) {
            switch (message) {
                case ToHome.Ping _ -> {
                    wasServing = isServing.getAsBoolean();
                    answers.send(new FromHome.Pong(databases.clock().elapsedNanos()));
                }
                case ToHome.Run run -> scheduler.execute(() -> begin(run));
                case ToHome.Proceed(long id) -> tell(id, hostedProgram -> hostedProgram.proceed(true));
                case ToHome.Waived(long id) -> tell(id, HostedProgram::waived);
            }
        }

        private void tell(long id, Consumer<HostedProgram> news) {
            scheduler.execute(() -> {
                HostedProgram hostedProgram = hostedPrograms.get(id);
                if (hostedProgram != null) {
                    news.accept(hostedProgram);
                }
            });
        }

        @Override
        public void broken() {
            isBroken = true;
            scheduler.execute(
                    () -> List.copyOf(hostedPrograms.sequencedValues()).forEach(HostedProgram::broken));
        }

        private void begin(ToHome.Run run) {
            ForwardedProgram forwarded = run.program();
            HostedProgram hostedProgram =
                    new HostedProgram(run.id(), forwarded.client().slowMicros(), origin);
            if (databases.clock().elapsedNanos() - run.latestNanos() > 0) {
                hostedProgram.end(NotBegun.LATE);
                return;
            }
            ClientProgram program = forwarded.program();
            List<Request> scripts = ForwardingRules.scriptsOf(program, sessions.commands());
            Session session = scripts == null ? null : sessionFor(forwarded, hostedProgram);
            if (scripts == null || session == null) {
                hostedProgram.end(NotBegun.UNABLE);
                return;
            }
            NotBegun refusal = scripts.isEmpty() ? null : ports.scripts().admit(session, scripts, forwarded.scripts());
            MemoryAccount.Reservation held = databases.settings().memory().requests().new Reservation();
            if (refusal != null || !enter(held, PROGRAM_BYTES + Request.COPIES * program.sizeBytes())) {
                hostedProgram.end(Objects.requireNonNullElse(refusal, NotBegun.UNABLE));
                return;
            }
            hostedPrograms.put(run.id(), hostedProgram);
            databases.countClients(1);
            var _ = session.caller().guard(() -> run(session, program)).thenAccept(reply -> {
                hostedPrograms.remove(run.id());
                try {
                    hostedProgram.end(outcomeOf(session, reply));
                } finally {
                    held.release();
                    session.caller().room().end();
                    databases.countClients(-1);
                    leave();
                }
            });
        }

        private ProgramOutcome outcomeOf(Session session, Reply reply) {
            return session.caller().isGivenBack() || reply.equals(ReplyRoom.NO_ROOM) || hasFailedByStop(reply)
                    ? NotBegun.UNABLE
                    : new ProgramOutcome.Done(
                            reply, session.caller().footprint(), ports.scripts().compiledFor(session));
        }

        /** Opens the session for a forwarded program. Null if this node cannot run it as the client's node would. */
        private @Nullable Session sessionFor(ForwardedProgram forwarded, HostedProgram hostedProgram) {
            int database = forwarded.program().database();
            if (isBroken
                    || answers.isBehind()
                    || !wasServing
                    || database < 0
                    || database >= databases.count()
                    || !forwarded.terms().equals(ForwardedProgram.Terms.of(databases, ports.bus()))) {
                return null;
            }
            ForwardedProgram.Client client = forwarded.client();
            Principal user = ports.users().admit(peer, client.user());
            if (user == null) {
                return null;
            }
            Session session = sessions.openFor(
                    hostedProgram, scheduler, new RequestContext(user, client::address, RPC, RPC, TraceContext.NONE));
            session.select(database);
            session.caller().room().forwarded(hostedProgram::admitsReply);
            session.caller().copies(client.copies());
            ProgramTicket ticket = forwarded.ticket();
            if (ticket != null) {
                session.caller()
                        .hostedCall(new HostedCall(
                                ticket,
                                hostedProgram::waive,
                                () -> ports.scripts().compiledFor(session)));
            }
            return session;
        }

        /** The sender sends the scripts of a pipeline again that have no reply. */
        private Reply beforeLackOfRoom(Reply ofAll) {
            List<Reply> each = ofAll instanceof Reply.Items some ? some.items() : List.of();
            int count = !each.isEmpty() && Iterables.all(each, ProgramHost.this::hasFailedByStop)
                    ? 0
                    : each.indexOf(ReplyRoom.NO_ROOM);
            return count < 0 ? ofAll : count == 0 ? ReplyRoom.NO_ROOM : Reply.array(each.subList(0, count));
        }

        private CompletionStage<Reply> run(Session session, ClientProgram program) {
            if (program.isTransaction()) {
                return TransactionCommands.runForwarded(session, program);
            } else if (program.isPipeline()) {
                return ScriptPipeline.run(session, program.requests()).thenApply(this::beforeLackOfRoom);
            }
            Request request = program.requests().getFirst();
            return session.run(
                    Objects.requireNonNull(
                            session.commands().find(request.words().getFirst())),
                    request);
        }
    }
}
