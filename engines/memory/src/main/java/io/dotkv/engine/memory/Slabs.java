package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_CHAR_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A slab allocator: a slab is a page that is cut into slots of one size. A slot that is freed serves the next record of
 * its size class, and a slab without records is a free page again. {@link #drainSparse} finds the slabs whose records
 * should move so that other sizes get the room.
 *
 * <p>A free slot begins with a zero byte, and has the offset of the next one in its third and fourth. Only the writer
 * uses this class.
 */
final class Slabs {
    /** The size of a chunk of a large value, and of a leaf. */
    static final int BLOCK_BYTES = 2048;

    private static final int FINE_BYTES = 64;
    private static final int EXACT_BYTES = 512;
    private static final int NO_SLOT = Character.MAX_VALUE;

    /** A class may have one in so many slots free. */
    private static final int FREE_ONE_IN = 32;

    private static final int CANDIDATES = 8;

    /** What the slots of a slab hold. */
    enum Content {
        RECORDS,
        CHUNKS,
        LEAVES
    }

    private final Pages pages;
    private final @Nullable SizeClass[] bySize = new SizeClass[EXACT_BYTES / 2 + Pages.BYTES / EXACT_BYTES];
    private final SizeClass chunks = new SizeClass(Content.CHUNKS, BLOCK_BYTES);
    private final SizeClass leaves = new SizeClass(Content.LEAVES, BLOCK_BYTES);
    private final List<SizeClass> movable = new ArrayList<>(List.of(chunks));
    private @Nullable Slab[] byPage = new Slab[8];
    private long freeBytes;

    Slabs(Pages pages) {
        this.pages = pages;
    }

    /** A slot of at least this size, up to a page. Its first byte must not stay zero. */
    long allocateRecord(int bytes) {
        int step = bytes <= FINE_BYTES ? 2 : 8;
        int size = Math.max(4, (bytes + step - 1) & -step);
        // Above the exact classes, sizes of which equally many fit into a page share one.
        int index = size <= EXACT_BYTES ? size / 2 : EXACT_BYTES / 2 + Pages.BYTES / size;
        SizeClass sizeClass = bySize[index];
        if (sizeClass == null) {
            sizeClass = new SizeClass(Content.RECORDS, size <= EXACT_BYTES ? size : Pages.BYTES / (Pages.BYTES / size));
            bySize[index] = sizeClass;
            movable.add(sizeClass);
        }
        return allocate(sizeClass);
    }

    long allocateChunk() {
        return allocate(chunks);
    }

    long allocateLeaf() {
        return allocate(leaves);
    }

    private long allocate(SizeClass sizeClass) {
        Slab slab = sizeClass.open.isEmpty() ? add(sizeClass) : sizeClass.open.getFirst();
        int offset = slab.firstFree;
        if (offset == NO_SLOT) {
            offset = slab.end;
            slab.end += sizeClass.slotBytes;
        } else {
            slab.firstFree = pages.at(slab.address).get(JAVA_CHAR_UNALIGNED, offset + 2L);
        }
        if (++slab.used == sizeClass.slots) {
            sizeClass.open.remove(slab);
        }
        sizeClass.used++;
        freeBytes -= sizeClass.slotBytes;
        return slab.address + offset;
    }

    private Slab add(SizeClass sizeClass) {
        Slab slab = new Slab(sizeClass, pages.allocate());
        int number = Pages.number(slab.address);
        if (number >= byPage.length) {
            byPage = Arrays.copyOf(byPage, 2 * number);
        }
        byPage[number] = slab;
        sizeClass.open.add(slab);
        sizeClass.slabs++;
        freeBytes += (long) sizeClass.slots * sizeClass.slotBytes;
        return slab;
    }

    void free(long address) {
        Slab slab = Objects.requireNonNull(byPage[Pages.number(address)]);
        SizeClass sizeClass = slab.sizeClass;
        MemorySegment page = pages.at(address);
        int offset = Pages.offset(address);
        page.set(JAVA_BYTE, offset, (byte) 0);
        page.set(JAVA_CHAR_UNALIGNED, offset + 2L, (char) slab.firstFree);
        slab.firstFree = offset;
        freeBytes += sizeClass.slotBytes;
        slab.used--;
        if (!slab.isDraining) {
            sizeClass.used--;
            if (slab.used == 0) {
                sizeClass.open.remove(slab);
                sizeClass.slabs--;
            } else if (slab.used == sizeClass.slots - 1) {
                sizeClass.open.add(slab);
            }
        }
        if (slab.used == 0) {
            freeBytes -= (long) sizeClass.slots * sizeClass.slotBytes;
            byPage[Pages.number(address)] = null;
            pages.free(slab.address);
        }
    }

    /** The bytes of all free slots. */
    long freeBytes() {
        return freeBytes;
    }

    /**
     * Takes sparse slabs out of the classes that have too many free slots. Nothing is allocated in them any more.
     *
     * @param wantedBytes it stops when their free slots have so many bytes
     */
    List<Slab> drainSparse(long wantedBytes) {
        List<Slab> drained = new ArrayList<>();
        long gained = 0;
        for (SizeClass sizeClass : movable) {
            while (gained < wantedBytes && sizeClass.hasTooManyFree()) {
                Slab slab = sizeClass.removeSparse();
                slab.isDraining = true;
                sizeClass.slabs--;
                sizeClass.used -= slab.used;
                gained += (long) (sizeClass.slots - slab.used) * sizeClass.slotBytes;
                drained.add(slab);
            }
        }
        return drained;
    }

    /** The addresses of the slots that are in use. */
    List<Long> usedSlots(Slab slab) {
        List<Long> slots = new ArrayList<>();
        for (int offset = 0; slots.size() < slab.used; offset += slab.sizeClass.slotBytes) {
            if (pages.at(slab.address).get(JAVA_BYTE, offset) != 0) {
                slots.add(slab.address + offset);
            }
        }
        return slots;
    }

    /** The slabs of one size. Its counts leave out those that are being drained. */
    private static final class SizeClass {
        final Content content;
        final int slotBytes;
        final int slots;
        final SequencedSet<Slab> open = new LinkedHashSet<>();
        long slabs;
        long used;

        SizeClass(Content content, int slotBytes) {
            this.content = content;
            this.slotBytes = slotBytes;
            this.slots = Pages.BYTES / slotBytes;
        }

        boolean hasTooManyFree() {
            return slabs * slots - used > slots + slabs * slots / FREE_ONE_IN;
        }

        /** The emptiest of the first few. The others go to the end, so that the next choice is among new ones. */
        Slab removeSparse() {
            Slab sparsest = open.getFirst();
            for (int seen = 0; seen < CANDIDATES; seen++) {
                Slab slab = open.getFirst();
                open.addLast(slab);
                sparsest = slab.used < sparsest.used ? slab : sparsest;
            }
            open.remove(sparsest);
            return sparsest;
        }
    }

    /** A page of slots. */
    static final class Slab {
        private final SizeClass sizeClass;
        private final long address;
        private int used;
        private int firstFree = NO_SLOT;
        private int end;
        private boolean isDraining;

        private Slab(SizeClass sizeClass, long address) {
            this.sizeClass = sizeClass;
            this.address = address;
        }

        Content content() {
            return sizeClass.content;
        }
    }
}
