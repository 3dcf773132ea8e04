package io.dotkv.redis.program;

import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.StagedWrites;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ProgramRun} asks its caller to do. The caller sends all requests with the run's holder number. A
 * <i>step</i> is one thing that the program has asked of its run, such as to run some commands or to commit. There is
 * one step at a time, and {@link Answer} or {@link Fail} ends it.
 */
public sealed interface ProgramEffect {

    /**
     * Runs commands or latch requests in order, and passes the results to {@link ProgramRun#executed}. The caller may
     * stop after any request.
     *
     * @param instantMillis the wall time at which the commands take place; 0 for latch requests
     * @param staged collects the changes of the commands for a later {@link Commit}; null for latch requests
     */
    record Send(
            List<? extends KeyRequest> requests,
            long instantMillis,
            @Nullable StagedWrites staged) implements ProgramEffect {}

    /** Makes staged changes durable, and then calls {@link ProgramRun#committed} or {@link ProgramRun#failed}. */
    record Commit(StagedWrites staged) implements ProgramEffect {}

    /** Moves staged changes to the disk, and then calls {@link ProgramRun#spilled} or {@link ProgramRun#failed}. */
    record Spill(StagedWrites staged) implements ProgramEffect {}

    /**
     * Tells listeners and blocked clients of the committed changes, and sends the messages that the program has
     * published, all in the order of the list. Then calls {@link ProgramRun#announced}.
     *
     * @param copies the least number of replicas that have confirmed one of the changes
     */
    record Announce(List<Announcement> announcements, int copies) implements ProgramEffect {}

    /** Asks for the common latch, and then calls {@link ProgramRun#commonLatchAcquired} whatever the reply is. */
    record AcquireCommonLatch(LatchRequest acquire) implements ProgramEffect {}

    /**
     * Sends all these latch requests while the present step goes on, and passes the replies to
     * {@link ProgramRun#maintained}.
     */
    record Maintain(List<LatchRequest> requests) implements ProgramEffect {}

    /** Sends all these releases. Nobody waits for their replies. */
    record Release(List<LatchRequest> requests) implements ProgramEffect {}

    /**
     * Reports that this program and the one that it waits for have both committed, and are both waiting. In a deadlock,
     * neither could simply run again, so later runs of the script should take the {@link CommonLatch}.
     */
    record RisksDeadlock() implements ProgramEffect {}

    /** Ends the present step. Only a {@link ProgramStep.Run} has results. */
    record Answer(List<Executed> results) implements ProgramEffect {}

    /** Ends the present step with an error reply. */
    record Fail(Reply.Failed error) implements ProgramEffect {}
}
