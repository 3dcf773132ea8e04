package io.dotkv.peers;

import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** Chooses keys by their number. A negative number means that there are no more. */
final class Keys {
    /** The length of a key: "user" and twelve digits. */
    static final int BYTES = 16;

    private static final double SKEW = 0.99;

    private Keys() {}

    static IntSupplier of(Load load, SplittableRandom random) {
        int keys = load.keys();
        return switch (load.spread()) {
            case "zipfian" -> zipfian(keys, random);
            case "uniform" -> () -> random.nextInt(keys);
            case "each" -> {
                var each = IntStream.range(0, keys).iterator();
                yield () -> each.hasNext() ? each.nextInt() : -1;
            }
            default -> throw new IllegalArgumentException("unknown spread " + load.spread());
        };
    }

    /**
     * Source: Gray et al., "Quickly Generating Billion-Record Synthetic Databases", SIGMOD 1994, section 3.2, with the
     * skew of YCSB. Multiplying by a prime scatters the ranks, so that hot keys are not adjacent.
     */
    private static IntSupplier zipfian(int keys, SplittableRandom random) {
        double zeta = zeta(keys);
        double zetaOfTwo = zeta(2);
        double eta = (1 - Math.pow(2.0 / keys, 1 - SKEW)) / (1 - zetaOfTwo / zeta);
        return () -> {
            double point = random.nextDouble();
            double area = point * zeta;
            long rank =
                    area < zetaOfTwo ? (long) area : (long) (keys * Math.pow(eta * point - eta + 1, 1 / (1 - SKEW)));
            return (int) (rank * Integer.MAX_VALUE % keys);
        };
    }

    private static double zeta(int terms) {
        double sum = 0;
        for (int rank = 1; rank <= terms; rank++) {
            sum += Math.pow(rank, -SKEW);
        }
        return sum;
    }

    static void write(int number, byte[] key) {
        key[0] = 'u';
        key[1] = 's';
        key[2] = 'e';
        key[3] = 'r';
        for (int index = BYTES - 1, rest = number; index > 3; index--, rest /= 10) {
            key[index] = (byte) ('0' + rest % 10);
        }
    }
}
