package io.dotkv.redis.session;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.CommandObserver.Source;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection, which it runs in order. Consecutive commands on one key go to the database together,
 * and so do consecutive scripts. Any other request begins when all before it have been answered. On the session's
 * scheduler.
 */
final class Dispatcher {

    private final Session session;
    private final Sessions node;
    private final ArrayDeque<Request> backlog = new ArrayDeque<>();
    private final List<Runnable> afterReply = new ArrayList<>();
    private long backlogBytes;
    private long beganNanos;

    /** For how long the running command had run when it blocked; negative if it has not blocked. */
    private long workedNanos;

    private boolean isBusy;
    private boolean isDispatching;
    private boolean isQuitting;
    private boolean isStopped;

    Dispatcher(Session session, Sessions node) {
        this.session = session;
        this.node = node;
    }

    void submit(Request request) {
        if (!isStopped) {
            backlog.add(request);
            backlogBytes += request.sizeBytes();
        }
    }

    long backlogBytes() {
        return backlogBytes;
    }

    int unanswered() {
        return backlog.size();
    }

    boolean isIdle() {
        return !isBusy && backlog.isEmpty();
    }

    boolean isBusy() {
        return isBusy;
    }

    boolean isStopped() {
        return isStopped;
    }

    void blocked() {
        workedNanos = spentNanos();
    }

    private void startWork() {
        isBusy = true;
        beganNanos = session.nowNanos();
        workedNanos = -1;
    }

    private long spentNanos() {
        return workedNanos >= 0 ? workedNanos : session.nowNanos() - beganNanos;
    }

    void afterReply(Runnable action) {
        afterReply.add(action);
    }

    void quit() {
        isQuitting = true;
    }

    void stop() {
        isStopped = true;
        backlog.clear();
        backlogBytes = 0;
    }

    void dispatch() {
        if (isDispatching || isStopped) {
            return;
        }
        isDispatching = true;
        try {
            tellIfAnswered();
            while (!isBusy && !backlog.isEmpty() && session.connection().isWritable()) {
                if (session.caller().follow(node.databases().strictNumber())) {
                    begin(backlog.getFirst());
                    tellIfAnswered();
                } else {
                    // What the client has read, watched or queued was meant for other keys.
                    stop();
                    session.connection().close();
                }
            }
        } finally {
            isDispatching = false;
        }
        session.connection().flush();
    }

    private void tellIfAnswered() {
        ReadListener reads = session.reads();
        if (reads != null && !isBusy) {
            reads.answered();
        }
    }

    private void begin(Request request) {
        CommandSpec command = node.commands().find(request.words().getFirst());
        session.connection().began(command, request);
        Queueing queueing = session.queueing();
        Reply.Failed refusal = refusalOf(command, request);
        if (refusal != null) {
            node.observer().refused(command, refusal);
            answer(queueing == null ? refusal : queueing.refused(command, refusal), command);
        } else if (queueing != null && !Objects.requireNonNull(command).has(CommandSpec.Flag.UNQUEUED)) {
            answer(queueing.add(command, request), command);
        } else if (!beginBatch() && !beginScripts()) {
            CommandSpec known = Objects.requireNonNull(command);
            startWork();
            session.began(Source.CLIENT, known, request);
            finish(session.caller().guard(() -> session.run(known, request)), reply -> end(reply, known, spentNanos()));
        }
    }

    private Reply.@Nullable Failed refusalOf(@Nullable CommandSpec command, Request request) {
        if (command == null) {
            return RequestRules.unknown(request);
        }
        Reply.Failed refusal = RequestRules.refusal(session, command, request);
        refusal = refusal != null ? refusal : node.busy().refusal(session, command, request);
        return refusal != null ? refusal : session.share().admit(session, command, request);
    }

    /** False if the first request is no valid command on one key. */
    private boolean beginBatch() {
        List<Command> commands = new ArrayList<>(Math.min(backlog.size(), RunCommands.MAX_COMMANDS));
        List<CommandSpec> specs = new ArrayList<>(Math.min(backlog.size(), RunCommands.MAX_COMMANDS));
        long bytes = 0;
        for (Request request : backlog) {
            CommandSpec spec = node.commands().find(request.words().getFirst());
            Command command = spec == null ? null : commandOf(spec, request);
            if (spec == null || command == null || !Database.hasRoom(commands.size(), bytes)) {
                break;
            }
            // The first request has been admitted already.
            if (!commands.isEmpty() && session.share().admit(session, spec, request) != null) {
                break;
            }
            commands.add(command);
            specs.add(spec);
            session.connection().began(spec, request);
            session.began(Source.CLIENT, spec, request);
            bytes += command.sizeBytes();
        }
        if (commands.isEmpty()) {
            return false;
        }
        startWork();
        session.caller().spool(session.connection().spool());
        Supplier<CompletionStage<List<Executed>>> run =
                () -> node.databases().get(session.database()).run(session.caller(), commands);
        finish(commands.size() == backlog.size() ? session.caller().withoutYield(run) : run.get(), all -> {
            session.caller().spool(null);
            long shareNanos = spentNanos() / all.size();
            for (int at = 0; at < all.size(); at++) {
                Reply reply = all.get(at).reply();
                boolean isOk = specs.get(at).handler() instanceof Handler.Batchable && !(reply instanceof Reply.Failed);
                end(isOk ? Reply.OK : reply, specs.get(at), shareNanos);
            }
            session.connection().clearSpool();
        });
        return true;
    }

    /**
     * False unless the backlog begins with several scripts that can share a commit. Tracking and monitors have to hear
     * of each script just before its commands, so with them scripts begin one at a time.
     */
    private boolean beginScripts() {
        List<Request> scripts =
                backlog.size() < 2 || session.reads() != null || node.observer().isMonitored()
                        ? List.of()
                        : ScriptPipeline.firstOf(backlog, session);
        if (scripts.size() < 2) {
            return false;
        }

        startWork();
        ClientProgram program = new ClientProgram(session.database(), scripts, false, Collections.emptySortedMap());
        Scope scope = ScriptPipeline.commandOf(session, scripts.getFirst()).scopeOf(scripts.getFirst());
        CompletionStage<Reply> running = session.caller()
                .guard(() -> node.route().run(session, program, scope, () -> ScriptPipeline.run(session, scripts)));
        finish(running, ofAll -> {
            List<Reply> replies =
                    ofAll instanceof Reply.Items some ? some.items() : Collections.nCopies(scripts.size(), ofAll);
            long shareNanos = spentNanos() / replies.size();
            for (int at = 0; at < replies.size(); at++) {
                end(replies.get(at), ScriptPipeline.commandOf(session, scripts.get(at)), shareNanos);
            }
        });
        return true;
    }

    private @Nullable Command commandOf(CommandSpec spec, Request request) {
        return spec.handler() instanceof Handler.Batchable program
                        && spec.takes(request.words().size())
                ? program.asCommand(session, request)
                : spec.onOneKey(request);
    }

    private <T> void finish(CompletionStage<T> running, Consumer<T> answer) {
        var _ = running.whenComplete((value, thrown) -> {
            CompletionStage<?> served = node.databases().serveWaiters(session.caller());
            if (served == null) {
                resume(value, thrown, answer);
            } else {
                var _ = served.whenComplete((_, _) -> session.scheduler().execute(() -> resume(value, thrown, answer)));
            }
        });
    }

    /** After a defect nobody knows which requests have been answered, so the connection ends. */
    private <T> void resume(T value, @Nullable Throwable thrown, Consumer<T> answer) {
        Throwable defect = thrown;
        try {
            if (defect == null) {
                answer.accept(value);
                session.caller().room().end();
                while (!afterReply.isEmpty()) {
                    afterReply.removeLast().run();
                }
                isBusy = false;
                dispatch();
            }
        } catch (RuntimeException e) {
            defect = e;
        }
        if (defect != null) {
            Errors.defect(defect);
            stop();
            session.connection().close();
        }
    }

    private void end(Reply reply, CommandSpec command, long nanos) {
        if (!isStopped) {
            Request request = backlog.getFirst();
            session.ended(Source.CLIENT, command, request, reply, nanos);
            answer(
                    reply instanceof Reply.Failed error
                            ? node.redirection().insteadOf(session, command, request, error)
                            : reply,
                    command);
        }
    }

    private void answer(Reply reply, @Nullable CommandSpec command) {
        if (isStopped) {
            return;
        }
        backlogBytes -= backlog.removeFirst().sizeBytes();
        if (!reply.equals(Session.NO_REPLY)) {
            session.connection().send(reply, command);
        }
        if (isQuitting) {
            stop();
            session.connection().close();
        }
    }
}
