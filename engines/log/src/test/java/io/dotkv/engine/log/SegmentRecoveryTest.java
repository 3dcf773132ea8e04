package io.dotkv.engine.log;

import static io.dotkv.engine.log.LogRig.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentRecoveryTest {
    private static final byte[] KEY = {0, 1, 1, 1};

    private final LogRig rig = new LogRig(new SeededRandom(1));

    @ParameterizedTest
    @ValueSource(strings = {"open", "size", "read"})
    void anErrorOfTheSystemFailsTheStartAndCostsNothing(String call) {
        rig.settings = LogSettings.of(512);
        write(rig.open(), batch -> batch.put(KEY, KEY));
        rig.disk.restart();
        LogPorts ports = new LogPorts(failingForTheSegment(call), new HeapEngine(), _ -> {}, LogPorts.Copies.NONE, 7);
        assertThatThrownBy(() -> LogEngine.open(ports, rig.settings))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("try again");
        assertThat(rig.open().get(KEY)).isEqualTo(KEY);
    }

    private Disk failingForTheSegment(String call) {
        return Reflection.newProxy(Disk.class, (_, method, arguments) -> {
            if (!method.getName().equals("open") || !arguments[0].equals(Segment.name(1))) {
                return method.invoke(rig.disk, arguments);
            }
            failIf(call.equals("open"));
            DiskFile file = rig.disk.open(Segment.name(1));
            return Reflection.newProxy(DiskFile.class, (_, ofFile, given) -> {
                failIf(call.equals(ofFile.getName()));
                return ofFile.invoke(file, given);
            });
        });
    }

    private static void failIf(boolean fails) throws IOException {
        if (fails) {
            throw new IOException("try again");
        }
    }
}
