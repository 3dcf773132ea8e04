package io.dotkv.redis.port;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dotkv.commands.rdb.ScratchFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of bytes on the disk. Its file is unlinked as it is opened, and encrypted with a key that only this object
 * has, so nothing is left of it after a crash, not even in free blocks. It only grows until it is closed.
 *
 * <p>Threading: one thread, which may block. For unread replies, that is the thread of the {@link SpoolSpace}.
 */
final class SpoolFile implements ScratchFile {

    private static final Logger LOG = LoggerFactory.getLogger(SpoolFile.class);

    private static final String CIPHER = "AES/CTR/NoPadding";

    private final SpoolSpace space;
    private @Nullable Opened opened;
    private long takenBytes;
    private long writtenBytes;
    private long readBytes;
    private boolean hasFailed;

    private record Opened(SecretKey key, Cipher encryption, Cipher decryption, FileChannel file) {}

    SpoolFile(SpoolSpace space) {
        this.space = space;
    }

    /** Adds all pieces, or none if there is no room or the disk fails. What it had before can be read in any case. */
    boolean append(List<ByteBuffer> pieces) {
        long bytes = pieces.stream().mapToLong(ByteBuffer::remaining).sum();
        try {
            if (hasFailed || !takeRoom(bytes)) {
                return false;
            }
            Opened open = opened != null ? opened : open();
            opened = open;
            for (ByteBuffer piece : pieces) {
                ByteBuffer sealed = ByteBuffer.allocate(piece.remaining());
                open.encryption().update(piece, sealed);
                for (sealed.flip(); sealed.hasRemaining(); ) {
                    open.file().write(sealed);
                }
            }
            writtenBytes += bytes;
            return true;
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn("cannot keep unread Redis replies in {}: {}", space.folder(), e.toString());
            hasFailed = true;
            return false;
        }
    }

    @Override
    public long append(byte[] bytes) {
        if (!append(List.of(ByteBuffer.wrap(bytes)))) {
            throw new UncheckedIOException(new IOException("the node has no room for a temporary file of that size"));
        }
        return writtenBytes - bytes.length;
    }

    private boolean takeRoom(long bytes) {
        long size = writtenBytes + bytes;
        if (size > space.maxFileBytes() || space.folder().toFile().getUsableSpace() < space.freeBytes() + bytes) {
            return false;
        }
        long more = Math.ceilDiv(size, space.stepBytes()) * space.stepBytes() - takenBytes;
        boolean isTaken = more <= 0 || space.budget().tryTake(more);
        takenBytes += isTaken ? Math.max(more, 0) : 0;
        return isTaken;
    }

    private Opened open() throws IOException, GeneralSecurityException {
        SecretKey key = KeyGenerator.getInstance("AES").generateKey();
        return new Opened(
                key,
                seek(Cipher.getInstance(CIPHER), key, 0),
                Cipher.getInstance(CIPHER),
                FileChannel.open(
                        space.folder().resolve("replies-" + UUID.randomUUID()),
                        CREATE_NEW,
                        READ,
                        WRITE,
                        DELETE_ON_CLOSE));
    }

    /**
     * Moves a cipher to an offset. A key is used for one stream, so its counter can begin at zero. In this mode,
     * encryption and decryption are the same.
     */
    private static Cipher seek(Cipher cipher, SecretKey key, long offset) throws GeneralSecurityException {
        int block = cipher.getBlockSize();
        cipher.init(
                Cipher.ENCRYPT_MODE,
                key,
                new IvParameterSpec(ByteBuffer.allocate(block)
                        .putLong(block - Long.BYTES, offset / block)
                        .array()));
        cipher.update(new byte[(int) (offset % block)]);
        return cipher;
    }

    /** Removes the first bytes, which it must have. */
    byte[] take(int bytes) {
        byte[] first = read(readBytes, bytes);
        readBytes += bytes;
        return first;
    }

    @Override
    public byte[] read(long offset, int length) {
        Opened open = Objects.requireNonNull(opened);
        ByteBuffer sealed = ByteBuffer.allocate(length);
        try {
            while (sealed.hasRemaining()) {
                if (open.file().read(sealed, offset + sealed.position()) < 0) {
                    throw new EOFException("a temporary file is too short");
                }
            }
            return seek(open.decryption(), open.key(), offset).doFinal(sealed.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the same cipher has written the file", e);
        }
    }

    @Override
    public void close() {
        try {
            if (opened != null) {
                opened.file().close();
            }
        } catch (IOException e) {
            LOG.warn("cannot close a file of unread Redis replies: {}", e.toString());
        }
        space.budget().release(takenBytes);
    }
}
