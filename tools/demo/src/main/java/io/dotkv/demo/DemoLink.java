package io.dotkv.demo;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Splitter;
import io.dotkv.kernel.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a demo tells its nodes, in a file that only its user can read.
 *
 * @param pid the process of the demo
 * @param port its control port, on the loopback address
 * @param secret what a call to that port must present, in hexadecimal digits
 * @param cutOff the ports of the nodes that are cut off
 * @param regions where the nodes are, and which links between regions are cut
 */
public record DemoLink(long pid, int port, String secret, Set<Integer> cutOff, DemoRegions regions) {
    private static final int MAX_BYTES = 1024;
    private static final Pattern TEXT = Pattern.compile(
            "pid (\\d{1,18})\nport (\\d{1,5})\nsecret (\\p{XDigit}+)\ncut-off((?: \\d{1,5})*)\n" + DemoRegions.TEXT);

    public DemoLink {
        cutOff = Set.copyOf(cutOff);
    }

    /** Of a demo without regions. */
    public DemoLink(long pid, int port, String secret, Set<Integer> cutOff) {
        this(pid, port, secret, cutOff, DemoRegions.NONE);
    }

    public static DemoLink read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            Matcher text = TEXT.matcher(new String(in.readNBytes(MAX_BYTES), US_ASCII));
            if (!text.matches()) {
                throw new IOException(file + " was not written by dotkv demo");
            }
            return new DemoLink(
                    Long.parseLong(text.group(1)),
                    Integer.parseInt(text.group(2)),
                    text.group(3),
                    Splitter.on(' ')
                            .omitEmptyStrings()
                            .splitToStream(text.group(4))
                            .map(Integer::valueOf)
                            .collect(Collectors.toSet()),
                    text.group(5) == null
                            ? DemoRegions.NONE
                            : DemoRegions.parse(text.group(5), text.group(6), text.group(7)));
        }
    }

    /** Replaces the file at once, so that no node reads a part. */
    void write(Path file) throws IOException {
        String ports = cutOff.stream().sorted().map(each -> " " + each).collect(Collectors.joining());
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Files.deleteIfExists(next);
        try (OutputStream out = Channels.newOutputStream(PrivateFiles.open(next))) {
            out.write(("pid " + pid + "\nport " + port + "\nsecret " + secret + "\ncut-off" + ports + "\n"
                            + regions.text())
                    .getBytes(US_ASCII));
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    DemoLink withCut(int nodePort, boolean isCut) {
        Set<Integer> ports = new HashSet<>(cutOff);
        if (isCut) {
            ports.add(nodePort);
        } else {
            ports.remove(nodePort);
        }
        return new DemoLink(pid, port, secret, ports, regions);
    }

    DemoLink with(DemoRegions changed) {
        return new DemoLink(pid, port, secret, cutOff, changed);
    }

    /** Whether the nodes at these ports must not reach each other. */
    boolean severs(int one, int other) {
        return one != other && (cutOff.contains(one) || cutOff.contains(other) || regions.severs(one, other));
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "the demo of process " + pid;
    }
}
