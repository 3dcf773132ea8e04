package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics of the process and its virtual machine. */
final class ProcessMetrics {
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private ProcessMetrics() {}

    static void define(Metrics metrics) {
        metrics.observe("jvm", ManagementFactory::getMemoryMXBean, ProcessMetrics::memory);
        metrics.gauge("jvm.threads.current", "", "Live threads.", ManagementFactory.getThreadMXBean()::getThreadCount);
        metrics.gauge(
                "process.start_time",
                "s",
                "Start of the process, since 1970.",
                () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        metrics.gauge("process.resident_memory", "By", "Resident memory.", ProcessMetrics::residentBytes);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            metrics.counter("process.cpu", "s", "CPU time.", () -> system.getProcessCpuTime() / 1e9);
            metrics.gauge("process.open_fds", "", "Open files and sockets.", system::getOpenFileDescriptorCount);
            metrics.gauge("process.max_fds", "", "Limit of open files and sockets.", system::getMaxFileDescriptorCount);
        }
    }

    private static void memory(SnapshotMetrics<MemoryMXBean> of) {
        of.by("area", it -> Map.of("heap", it.getHeapMemoryUsage(), "nonheap", it.getNonHeapMemoryUsage()))
                .gauge("jvm.memory.used", "By", "Memory in use.", MemoryUsage::getUsed)
                .gauge("jvm.memory.max", "By", "Memory limit.", it -> it.getMax() < 0 ? Double.NaN : it.getMax());
        of.by(
                        "gc",
                        _ -> Maps.uniqueIndex(
                                ManagementFactory.getGarbageCollectorMXBeans(), GarbageCollectorMXBean::getName))
                .counter("jvm.gc.collections", "", "Garbage collections.", GarbageCollectorMXBean::getCollectionCount)
                .counter("jvm.gc.time", "s", "Time in garbage collections.", it -> it.getCollectionTime() / 1e3);
    }

    private static double residentBytes() {
        try {
            Matcher line = RESIDENT.matcher(Files.readString(Path.of("/proc/self/status")));
            return line.find() ? Double.parseDouble(line.group(1)) * 1024 : Double.NaN;
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }
}
