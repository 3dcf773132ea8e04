package io.dotkv.kernel.encoding;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HybridTime;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of {@link AttemptFacts}, on disk and between nodes.
 *
 * <pre>
 * facts   byte flags, 8 bytes rank, then as the flags say: varint steps and 4 bytes shape; 4 bytes digest;
 *         varint amounts, and for each: varint step, bytes path, number
 * number  varint scale in zigzag form, bytes digits in two's complement
 * </pre>
 */
public final class AttemptEncoding {
    private static final int KEPT = 1;
    private static final int SHAPED = 2;
    private static final int DIGESTED = 4;
    private static final int ADDING = 8;
    private static final int PREFERRED = 16;

    /** The numbers of shares have no more, and sums of larger ones would take long. */
    private static final int MAX_SCALE = 2_048;

    private static final int MAX_DIGIT_BYTES = 2_048;

    private AttemptEncoding() {}

    /** No bytes for null. */
    public static Bytes encode(@Nullable AttemptFacts facts) {
        if (facts == null) {
            return Bytes.EMPTY;
        }
        ByteWriter writer = new ByteWriter((int) facts.sizeBytes());
        write(writer, facts);
        return Bytes.wrap(writer.toByteArray());
    }

    /** Null for no bytes. */
    public static @Nullable AttemptFacts decode(Bytes encoded) throws MalformedException {
        if (encoded.isEmpty()) {
            return null;
        }
        ByteReader reader = new ByteReader(encoded.array());
        AttemptFacts facts = read(reader);
        reader.expectEnd();
        return facts;
    }

    public static void write(ByteWriter writer, AttemptFacts facts) {
        boolean isShaped = facts.steps() != 1 || facts.shape() != 0;
        writer.writeByte((facts.isKept() ? KEPT : 0)
                | (isShaped ? SHAPED : 0)
                | (facts.isPreferred() ? PREFERRED : 0)
                | (facts.digest() == 0 ? 0 : DIGESTED)
                | (facts.amounts().isEmpty() ? 0 : ADDING));
        writer.writeLong(facts.rank().packed());
        if (isShaped) {
            writer.writeVarint(facts.steps());
            writer.writeInt(facts.shape());
        }
        if (facts.digest() != 0) {
            writer.writeInt(facts.digest());
        }
        if (!facts.amounts().isEmpty()) {
            writer.writeVarint(facts.amounts().size());
            for (AttemptFacts.Amount amount : facts.amounts()) {
                writer.writeVarint(amount.step());
                writer.writeBytes(amount.path());
                writeNumber(writer, amount.value());
            }
        }
    }

    public static AttemptFacts read(ByteReader reader) throws MalformedException {
        int flags = reader.readSize(KEPT | SHAPED | DIGESTED | ADDING | PREFERRED);
        HybridTime rank = new HybridTime(reader.readLong());
        int steps = (flags & SHAPED) == 0 ? 1 : reader.readSize(Integer.MAX_VALUE);
        if (steps == 0) {
            throw new MalformedException("an attempt without steps");
        }
        int shape = (flags & SHAPED) == 0 ? 0 : reader.readInt();
        int digest = (flags & DIGESTED) == 0 ? 0 : reader.readInt();
        List<AttemptFacts.Amount> amounts = (flags & ADDING) == 0 ? List.of() : readAmounts(reader, steps);
        return new AttemptFacts(rank, steps, shape, digest, (flags & KEPT) != 0, amounts, (flags & PREFERRED) != 0);
    }

    private static List<AttemptFacts.Amount> readAmounts(ByteReader reader, int steps) throws MalformedException {
        List<AttemptFacts.Amount> amounts = new ArrayList<>(1);
        for (int left = reader.readSize(steps); left > 0; left--) {
            amounts.add(new AttemptFacts.Amount(reader.readSize(steps - 1), reader.readBytes(), readNumber(reader)));
        }
        return amounts;
    }

    public static void writeNumber(ByteWriter writer, BigDecimal number) {
        long scale = number.scale();
        writer.writeVarint((scale << 1) ^ (scale >> 63));
        writer.writeBytes(Bytes.wrap(number.unscaledValue().toByteArray()));
    }

    public static BigDecimal readNumber(ByteReader reader) throws MalformedException {
        int zigzag = reader.readSize(2 * MAX_SCALE);
        byte[] digits = reader.readRaw(reader.readSize(MAX_DIGIT_BYTES));
        if (digits.length == 0) {
            throw new MalformedException("a number without digits");
        }
        return new BigDecimal(new BigInteger(digits), (zigzag >>> 1) ^ -(zigzag & 1));
    }
}
