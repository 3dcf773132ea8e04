package io.dotkv.demo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Finds the nodes of this demo among the processes of the machine, and sends the signals that Java cannot. */
final class Processes {
    private static final long SIGNAL_SECONDS = 10;

    private Processes() {}

    /** Those that were told, by {@code --parent-pid}, to end with this process. A person may have started them. */
    static List<ProcessHandle> ofThisDemo() {
        String own = Long.toString(ProcessHandle.current().pid());
        return ProcessHandle.allProcesses()
                .filter(process -> hasOption(process, "--parent-pid", own))
                .toList();
    }

    static boolean hasOption(ProcessHandle process, String option, String value) {
        return process.info()
                .arguments()
                .filter(arguments -> Collections.indexOfSubList(List.of(arguments), List.of(option, value)) >= 0)
                .isPresent();
    }

    /** Sends a signal, such as STOP, with the shell's own {@code kill}: a small system has no program of that name. */
    static void signal(String signal, List<ProcessHandle> processes) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$@\"", "sh", signal));
        processes.stream().filter(ProcessHandle::isAlive).forEach(each -> command.add(Long.toString(each.pid())));
        Process kill = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!kill.waitFor(SIGNAL_SECONDS, TimeUnit.SECONDS) || kill.exitValue() != 0) {
            kill.destroyForcibly();
            throw new IOException("SIG" + signal + " could not be sent; the process may have ended");
        }
    }
}
