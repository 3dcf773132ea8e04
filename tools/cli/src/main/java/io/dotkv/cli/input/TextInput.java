package io.dotkv.cli.input;

import com.google.common.collect.ImmutableList;
import com.google.common.io.CharSource;
import io.dotkv.client.data.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The lines of an input that may come from another program. What its first bytes tell is done before anything is taken
 * for an entry: a byte order mark of UTF-8 is left out, what gzip has packed is unpacked, and other packed files are
 * refused. UTF-16 is converted on request, and otherwise refused. Carriage returns end the lines of an input that has
 * no line feeds.
 */
public final class TextInput {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int LONGEST_MARK = 8;

    /** In a mark: whatever the byte is. */
    private static final int ANY = -1;

    private static final int MAX_LAYERS = 8;
    private static final int CTRL_Z = 0x1A;

    /** More than the largest key and value: a dump in tsv has a line feed within so many bytes. */
    private static final int LONGEST_DUMPED_LINE = 17 << 20;

    private final BufferedInputStream in;
    private final Optional<Charset> markedEncoding;

    private TextInput(BufferedInputStream in, Optional<Charset> markedEncoding) {
        this.in = in;
        this.markedEncoding = markedEncoding;
    }

    /** What the first bytes of an input tell. */
    private enum Beginning {
        UTF_8_MARK(0xEF, 0xBB, 0xBF),
        UTF_16_LITTLE(0xFF, 0xFE),
        UTF_16_BIG(0xFE, 0xFF),
        GZIP(0x1F, 0x8B, 0x08),
        BZIP2(0x42, 0x5A, 0x68, ANY, 0x31),
        XZ(0xFD, 0x37, 0x7A, 0x58, 0x5A, 0),
        ZSTD(0x28, 0xB5, 0x2F, 0xFD),
        ZIP(0x50, 0x4B, 3, 4),
        TEXT;

        private final ImmutableList<Integer> mark;

        Beginning(Integer... mark) {
            this.mark = ImmutableList.copyOf(mark);
        }

        static Beginning of(byte[] head) {
            return isUnmarkedUtf16(head)
                    ? (head[0] == 0 ? UTF_16_BIG : UTF_16_LITTLE)
                    : Stream.of(values())
                            .filter(each -> each.begins(head))
                            .findFirst()
                            .orElseThrow();
        }

        private boolean begins(byte[] head) {
            return head.length >= mark.size()
                    && IntStream.range(0, mark.size())
                            .allMatch(index -> mark.get(index) == ANY || (head[index] & 0xFF) == mark.get(index));
        }

        /** Four characters of ASCII, each with a zero byte on the same side. */
        private static boolean isUnmarkedUtf16(byte[] head) {
            if (head.length < LONGEST_MARK) {
                return false;
            }
            int zeroAt = head[0] == 0 ? 0 : 1;
            for (int index = 0; index < LONGEST_MARK; index++) {
                boolean zero = head[index] == 0;
                if (zero != (index % 2 == zeroAt) || head[index] < 0) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Whether bytes at the beginning of an input would be taken for what they are: the beginning of its first line. */
    public static boolean isPlain(byte[] head) {
        return Beginning.of(head) == Beginning.TEXT;
    }

    /**
     * The input as lines.
     *
     * @return a stream that supports marks
     * @throws BadLine when it holds no lines
     */
    public static BufferedInputStream of(InputStream raw) throws IOException, BadLine {
        return unpacked(raw).lines();
    }

    /** @throws BadLine when it is packed in another way than by gzip */
    public static TextInput unpacked(InputStream raw) throws IOException, BadLine {
        return unpacked(raw, 0, Optional.empty());
    }

    /** The encoding that the first bytes tell. */
    public Optional<Charset> markedEncoding() {
        return markedEncoding;
    }

    public boolean isUtf16() {
        return markedEncoding
                .filter(each -> !each.equals(StandardCharsets.UTF_8))
                .isPresent();
    }

    /** The input as lines, in a stream that supports marks. */
    public BufferedInputStream lines() throws IOException, BadLine {
        if (isUtf16()) {
            throw new BadLine("the input is UTF-16, not UTF-8. If a spreadsheet saved it, load it with --format csv;"
                    + " otherwise convert it: iconv -f UTF-16 -t UTF-8 FILE");
        }
        return withLineFeeds(in);
    }

    /** The input with its own line breaks. Without an encoding, or with UTF-8, its bytes are not looked at. */
    public BufferedInputStream asUtf8(Optional<Charset> encoding) throws IOException {
        if (encoding.isEmpty() || encoding.get().equals(StandardCharsets.UTF_8)) {
            return in;
        }
        CharSource text = new CharSource() {
            @Override
            public Reader openStream() {
                return new InputStreamReader(in, encoding.get().newDecoder());
            }
        };
        return new BufferedInputStream(text.asByteSource(StandardCharsets.UTF_8).openStream(), BUFFER_BYTES);
    }

    private static TextInput unpacked(InputStream raw, int layers, Optional<Charset> marked)
            throws IOException, BadLine {
        if (layers > MAX_LAYERS) {
            throw new BadLine(
                    "the input has more than " + MAX_LAYERS + " layers of gzip and byte order marks. Unpack it");
        }
        BufferedInputStream in = new BufferedInputStream(raw, BUFFER_BYTES);
        in.mark(LONGEST_MARK);
        byte[] head = in.readNBytes(LONGEST_MARK);
        in.reset();
        Beginning beginning = Beginning.of(head);
        return switch (beginning) {
            case TEXT -> new TextInput(in, marked);
            case UTF_8_MARK -> {
                in.skipNBytes(3);
                yield unpacked(in, layers + 1, Optional.of(StandardCharsets.UTF_8));
            }
            case GZIP -> unpacked(new Unpacking(in), layers + 1, marked);
            case UTF_16_LITTLE, UTF_16_BIG -> {
                in.skipNBytes(beginning.begins(head) ? 2 : 0);
                yield new TextInput(
                        in,
                        Optional.of(
                                beginning == Beginning.UTF_16_BIG
                                        ? StandardCharsets.UTF_16BE
                                        : StandardCharsets.UTF_16LE));
            }
            case BZIP2 -> throw packed("bzip2", "bzip2 -dc");
            case XZ -> throw packed("xz", "xz -dc");
            case ZSTD -> throw packed("zstd", "zstd -dc");
            case ZIP -> throw new BadLine(packed("zip", "unzip -p").why() + ". If it is a workbook, save it as CSV");
        };
    }

    private static BadLine packed(String program, String unpack) {
        return new BadLine("the input is compressed with " + program + ". Unpack it: " + unpack + " FILE");
    }

    /** A buffer reads on while bytes are available, and drops what it has read if it then meets a cut. */
    private static final class Unpacking extends GZIPInputStream {
        Unpacking(BufferedInputStream packed) throws IOException {
            super(new AnyMembers(packed), BUFFER_BYTES);
        }

        @Override
        public int available() {
            return 0;
        }
    }

    /**
     * A file of gzip may have several members. {@link GZIPInputStream} looks for a further one only when bytes are said
     * to be available, which a pipe does not say before they have come; the rest would be lost without a word.
     */
    private static final class AnyMembers extends FilterInputStream {
        AnyMembers(BufferedInputStream in) {
            super(in);
        }

        @Override
        public int available() throws IOException {
            in.mark(1);
            int next = in.read();
            in.reset();
            return next < 0 ? 0 : 1;
        }
    }

    /** The input with line feeds, if carriage returns alone end its lines, as some spreadsheets write them. */
    private static BufferedInputStream withLineFeeds(BufferedInputStream in) throws IOException {
        in.mark(LONGEST_DUMPED_LINE);
        boolean sawTab = false;
        boolean sawReturn = false;
        boolean isOneEntry = false;
        boolean sawMoreEntries = false;
        int next = 0;
        for (int count = 0; count < LONGEST_DUMPED_LINE && next >= 0 && next != '\n'; count++) {
            next = in.read();
            sawReturn |= next == '\r';
            sawTab |= !sawReturn && next == '\t';
            isOneEntry |= sawTab && sawReturn && next > ' ';
            sawMoreEntries |= sawReturn && next == '\t';
        }
        in.reset();
        boolean splits = sawReturn && next != '\n' && (sawMoreEntries || !isOneEntry);
        return splits ? new BufferedInputStream(new ReturnsAsLineFeeds(in), BUFFER_BYTES) : in;
    }

    private static final class ReturnsAsLineFeeds extends FilterInputStream {
        ReturnsAsLineFeeds(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            return next == '\r' ? '\n' : next;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            for (int index = offset; index < offset + count; index++) {
                if (bytes[index] == '\r') {
                    bytes[index] = '\n';
                }
            }
            return count;
        }
    }

    /**
     * Whether a line holds nothing: at most spaces, tabs, its line break and the Ctrl-Z that ends a file of DOS. Spaces
     * in front of a tab are a key.
     */
    public static boolean isEmptyLine(Bytes line) {
        for (int index = 0; index < line.size(); index++) {
            byte each = line.byteAt(index);
            if (each != ' ' && each != '\t' && each != '\r' && each != CTRL_Z) {
                return false;
            }
        }
        return indexOf(line, '\t') <= 0;
    }

    /** The first line that is not empty, or its beginning, without its line feed; the stream is left where it was. */
    public static Bytes firstLine(BufferedInputStream in) throws IOException {
        in.mark(BUFFER_BYTES);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int count = 0; count < BUFFER_BYTES; count++) {
            int next = in.read();
            if (next == '\n' && isEmptyLine(Bytes.copyOf(line.toByteArray()))) {
                line.reset();
            } else if (next < 0 || next == '\n') {
                break;
            } else {
                line.write(next);
            }
        }
        in.reset();
        return Bytes.copyOf(line.toByteArray());
    }

    public static int indexOf(Bytes bytes, char wanted) {
        for (int index = 0; index < bytes.size(); index++) {
            if (bytes.byteAt(index) == wanted) {
                return index;
            }
        }
        return -1;
    }

    /** The text in which what is not UTF-8 is replaced. */
    public static String lenient(Bytes bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
    }
}
