package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.HeapPool;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RequestAdmissionTest {
    @Test
    void noMoreRequestsAreLetInThanTheLimit() {
        RequestAdmission admission = new RequestAdmission(2, 1000);
        assertThat(admission.enter(1)).isTrue();
        assertThat(admission.enter(1)).isTrue();
        assertThat(admission.enter(1)).isFalse();
        admission.leave(1);
        assertThat(admission.enter(1)).isTrue();
    }

    @Test
    void noMoreBytesAreLetInThanTheLimit() {
        RequestAdmission admission = new RequestAdmission(10, 1000);
        assertThat(admission.enter(600)).isTrue();
        assertThat(admission.enter(600)).isFalse();
        assertThat(admission.enter(400)).isTrue();
        assertThat(admission.inFlight()).isEqualTo(2);
    }

    @Test
    void aRequestThatHoldsAllHasRoomForWhatIsLargerThanTheLimit() {
        RequestAdmission admission = new RequestAdmission(10, 1000);
        assertThat(admission.grow(1500, 0)).isTrue();
        assertThat(admission.grow(1500, 1500)).isTrue();
        assertThat(admission.grow(1, 0)).isFalse();
        admission.shrink(3000);
        assertThat(admission.grow(900, 0)).isTrue();
        assertThat(admission.grow(200, 0)).isFalse();
    }

    @Test
    void aRequestThatIsAnsweredMakesRoomEvenWhileAReplicaStillHangs() {
        RequestAdmission admission = new RequestAdmission(1, 1000);
        admission.enter(1);
        admission.leave(1);
        assertThat(admission.enter(1)).isTrue();
    }

    @Test
    void itIsDrainedWhenEverythingThatWasLetInIsDone() {
        RequestAdmission admission = new RequestAdmission(10, 1000);
        admission.enter(1);
        CompletionStage<Void> drained = admission.close();
        assertThat(admission.enter(1)).isFalse();
        admission.leave(1);
        assertThat(drained.toCompletableFuture()).isNotDone();
        admission.done();
        assertThat(drained.toCompletableFuture()).isCompleted();
    }

    @Test
    void whileThePoolIsFullLargeRequestsGetAnEighthOfTheBytesAndSmallOnesPass() {
        HeapPool pool = new HeapPool(1_000_000);
        ByteBudget watches = pool.budget(1_000_000);
        RequestAdmission admission = new RequestAdmission(10, 800_000, pool);
        watches.add(1_000_000);

        assertThat(List.of(admission.enter(100_001), admission.enter(20_000), admission.enter(1)))
                .containsExactly(true, false, true);
        watches.release(500_000);
        assertThat(admission.enter(20_000)).isTrue();
        assertThat(pool.heldBytes()).isEqualTo(620_002);
    }
}
