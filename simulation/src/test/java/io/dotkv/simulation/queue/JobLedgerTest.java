package io.dotkv.simulation.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.Excuses;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobLedgerTest {

    private final Excuses excuses = new Excuses();

    /** An answer has the size and the jobs of waiting, active and done, and then the data, result and stalls of j1. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            false, added,                 1 j1 0 0 j1 nil nil,    fine
            false, added,                 0 0 0 j1 nil nil,       is lost
            false, added,                 1 j1 0 0 nil nil nil,   has lost its data
            false, unknown,               0 0 0 j1 nil nil,       fine
            true,  unknown,               0 0 0 j1 nil nil,       a part of a program
            false, refused,               0 0 0 j1 nil nil,       was refused
            false, added,                 2 j1 j2 0 0 j1 nil nil, nobody has added it
            false, added,                 0 0 1 j1 j1 ok nil,     nobody has finished it
            false, added finished,        1 j1 0 0 j1 nil nil,    is not done
            false, added,                 1 j1 1 j1 0 j1 nil nil, fine
            true,  added,                 1 j1 1 j1 0 j1 nil nil, a part of a program
            false, added taken taken,     0 1 j1 0 j1 nil nil,    fine
            true,  added taken taken,     0 1 j1 0 j1 nil nil,    was taken 2 times
            true,  added taken taken,     0 1 j1 0 j1 nil 1,      fine
            false, added halfScript,      0 0 0 j1 nil nil,       is lost
            false, added halfTransaction, 0 0 0 j1 nil nil,       excused
            true,  added halfTransaction, 0 0 0 j1 nil nil,       is lost
            false, home added halfTransaction, 0 0 0 j1 nil nil,  is lost
            false, home unknown,          0 0 0 j1 nil nil,       a part of a program
            false, home added,            1 j1 1 j1 0 j1 nil nil, a part of a program
            false, home regions added,    1 j1 1 j1 0 j1 nil nil, fine
            false, home added taken taken, 0 1 j1 0 j1 nil nil,   was taken 2 times
            """)
    void aJobIsJudgedByWhatItsClientsWereTold(boolean isAtomic, String events, String answer, String verdict) {
        JobLedger ledger = new JobLedger(
                new JobQueue("q:"), isAtomic, !events.contains("regions"), _ -> events.contains("home"), excuses);
        List<TrackedJob> jobs = List.of(ledger.newJob());
        List.of(events.split(" ", -1)).forEach(event -> tell(jobs.getFirst(), event));
        QueueSnapshot snapshot =
                QueueSnapshot.of(new PipelineAnswer(PipelineAnswer.Ending.DONE, List.of(answer.split(" ", -1))), jobs);

        ledger.judge(snapshot, jobs, 1);
        ledger.judgeTakes(snapshot, jobs);

        boolean isExcused = excuses.counts().containsKey(Excuse.PARTIAL_TRANSACTION);
        assertThat(ledger.violation().orElse(isExcused ? "excused" : "fine")).contains(verdict);
    }

    private static void tell(TrackedJob job, String event) {
        switch (event) {
            case "added" -> acknowledge(job.adding);
            case "unknown" -> job.adding.sent();
            case "refused" -> {
                job.adding.sent();
                job.adding.notApplied();
            }
            case "taken" -> job.takes++;
            case "home", "regions" -> {}
            case "finished" -> acknowledge(job.finishing);
            case "halfScript" -> job.finishing.sent();
            case "halfTransaction" -> {
                job.finishing.sent();
                job.mayBeFinishedInPart = true;
            }
            default -> throw new IllegalArgumentException(event);
        }
    }

    private static void acknowledge(TrackedJob.Step step) {
        step.sent();
        step.acknowledged(0);
    }
}
