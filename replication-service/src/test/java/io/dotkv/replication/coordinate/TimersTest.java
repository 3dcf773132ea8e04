package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimersTest {
    private static final long MILLIS = 1_000_000;

    private final SimulatedTime time = new SimulatedTime(1);
    private final Timers timers = new Timers(time, time);
    private final List<String> rang = new ArrayList<>();

    private final class Named extends Timers.Alarm {
        private final String name;

        Named(String name) {
            this.name = name;
        }

        @Override
        protected void ring() {
            rang.add(name);
        }
    }

    @Test
    void anAlarmThatIsAlreadyDueRingsAtTheNextTurn() {
        time.runFor(10_000 * MILLIS);
        timers.set(new Named("late"), 1);
        time.runFor(2 * Timers.SLOT_NANOS);
        assertThat(rang).containsExactly("late");
    }

    @Test
    void theWheelStandsStillWhenNoAlarmIsSet() {
        Named alarm = new Named("a");
        timers.set(alarm, 10_000 * MILLIS);
        timers.stop(alarm);
        time.runFor(20 * MILLIS);
        assertThat(time.step()).isFalse();
    }

    @Test
    void anAlarmMayBeSetAgainWhileItRings() {
        timers.set(
                new Timers.Alarm() {
                    @Override
                    protected void ring() {
                        rang.add("ring");
                        if (rang.size() < 4) {
                            timers.set(this, time.monotonicNanos() + 10 * MILLIS);
                        }
                    }
                },
                10 * MILLIS);
        timers.set(new Named("other"), 10 * MILLIS);
        time.runFor(100 * MILLIS);
        assertThat(rang).containsExactlyInAnyOrder("ring", "ring", "ring", "other");
    }

    @Test
    void randomAlarmsAllRingOnceAndInTimeUnlessTheyAreStopped() {
        Seeds.run(200, random -> {
            SimulatedTime own = new SimulatedTime(random.nextLong());
            Timers wheel = new Timers(own, own);
            int[] wrong = {0};
            int[] expected = {0};
            int[] heard = {0};
            for (int count = 0; count < 200; count++) {
                own.runFor(random.nextInt(30) * MILLIS);
                long due = own.monotonicNanos() + random.nextInt(20_000) * MILLIS;
                boolean stopped = random.nextInt(2) == 0;
                Timers.Alarm alarm = new Timers.Alarm() {
                    @Override
                    protected void ring() {
                        heard[0]++;
                        long late = own.monotonicNanos() - due;
                        wrong[0] += stopped || late < 0 || late > 2 * Timers.SLOT_NANOS ? 1 : 0;
                    }
                };
                wheel.set(alarm, due);
                if (stopped) {
                    wheel.stop(alarm);
                    wheel.stop(alarm);
                } else {
                    expected[0]++;
                }
            }
            own.runFor(30_000 * MILLIS);
            assertThat(wrong[0]).isZero();
            assertThat(heard[0]).isEqualTo(expected[0]);
        });
    }

    @Test
    void theAlarmsOfMoreThreadsThanWheelsRingInTimeAndThenAllWheelsStandStill() throws InterruptedException {
        List<Named> alarms = new ArrayList<>();
        for (int number = 0; number < 70; number++) {
            Thread.ofPlatform()
                    .start(() -> alarms.add(new Named("alarm " + alarms.size())))
                    .join();
            timers.set(alarms.getLast(), number * 10L * MILLIS);
        }
        timers.stop(alarms.remove(7));

        time.runFor(710 * MILLIS);

        assertThat(rang).isEqualTo(alarms.stream().map(alarm -> alarm.name).toList());
        assertThat(time.step()).isFalse();
    }
}
