package io.dotkv.transfer;

import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one key, which can be walked several times, one walk after the other. Those of a large key are kept
 * in a temporary file. One thread.
 */
final class SpooledElements implements Iterable<Element>, Closeable {

    private static final long MEMORY_BYTES = 4 << 20;
    private static final int ELEMENT_OVERHEAD_BYTES = 128;

    private final List<Element> first = new ArrayList<>();
    private long firstBytes;
    private long spooled;
    private @Nullable FileChannel file;
    private @Nullable DataOutputStream out;

    void add(Element element) throws IOException {
        if (firstBytes < MEMORY_BYTES) {
            first.add(element);
            firstBytes += element.sizeBytes() + ELEMENT_OVERHEAD_BYTES;
            return;
        }
        DataOutputStream to = out == null ? open() : out;
        for (Bytes part : List.of(element.name(), element.rank(), element.value())) {
            to.writeInt(part.length());
            to.write(part.array());
        }
        spooled++;
    }

    private DataOutputStream open() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("dotkv-dump", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        return out;
    }

    boolean isEmpty() {
        return first.isEmpty();
    }

    @Override
    public Iterator<Element> iterator() {
        if (file == null || out == null) {
            return first.iterator();
        }
        try {
            out.flush();
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
            return Iterators.concat(
                    first.iterator(),
                    Stream.generate(() -> new Element(read(in), read(in), read(in)))
                            .limit(spooled)
                            .iterator());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes read(DataInputStream in) {
        try {
            byte[] part = new byte[in.readInt()];
            in.readFully(part);
            return Bytes.wrap(part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
