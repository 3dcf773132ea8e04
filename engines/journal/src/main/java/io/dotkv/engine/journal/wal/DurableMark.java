package io.dotkv.engine.journal.wal;

import io.dotkv.engine.journal.disk.Disk;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An empty file whose name is a position up to which the journal was durable. No frame vouches for the last one, or
 * for the newest segment: this does. It is not synced, since an older name is true as well. One thread at a time.
 */
final class DurableMark {
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}\\.durable");

    private final Disk disk;

    /** 0 is no file. */
    private long position;

    /** @param names those of the folder, sorted */
    DurableMark(Disk disk, List<String> names) {
        this.disk = disk;
        for (String name : names) {
            if (NAME.matcher(name).matches()) {
                position = HexFormat.fromHexDigitsToLong(name, 0, 16);
            }
        }
    }

    long position() {
        return position;
    }

    void moveTo(long durable) throws IOException {
        if (durable == position) {
            return;
        }
        if (position == 0) {
            disk.open(nameOf(durable)).close();
        } else {
            disk.rename(nameOf(position), nameOf(durable));
        }
        position = durable;
    }

    private static String nameOf(long position) {
        return HexFormat.of().toHexDigits(position) + ".durable";
    }
}
