package dev.coordinator.server.fuzz;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Random mutations of given inputs; the same seed gives the same ones. */
final class RandomMutations {

    private static final int MAX_BYTES = 4_096;
    private static final byte[] BOUNDARY_BYTES = {
        0, 1, 0x7f, (byte) 0x80, (byte) 0xff, '0', '"', '[', '{', '\n', '%', ':'
    };

    private final Random random;
    private final List<byte[]> corpus;

    RandomMutations(long seed, List<byte[]> corpus) {
        this.random = new Random(seed);
        this.corpus = corpus;
    }

    byte[] next() {
        byte[] made = any().clone();
        for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
            made = changed(made);
        }
        return made.length <= MAX_BYTES ? made : Arrays.copyOf(made, MAX_BYTES);
    }

    private byte[] any() {
        return corpus.get(random.nextInt(corpus.size()));
    }

    private byte[] changed(byte[] bytes) {
        int at = random.nextInt(bytes.length + 1);
        int length = Math.min(bytes.length - at, 1 + random.nextInt(8));
        return switch (random.nextInt(7)) {
            case 0, 1 -> with(bytes, at, each -> (byte) (each ^ 1 << random.nextInt(8)));
            case 2 -> with(bytes, at, each -> BOUNDARY_BYTES[random.nextInt(BOUNDARY_BYTES.length)]);
            case 3 -> spliced(bytes, at, at + length, new byte[0]);
            case 4 -> spliced(bytes, at, at, Arrays.copyOfRange(bytes, at, at + length));
            case 5 -> Arrays.copyOf(bytes, at);
            default -> {
                byte[] other = any();
                int from = random.nextInt(other.length + 1);
                int end = Math.min(other.length, from + random.nextInt(64));
                yield spliced(bytes, at, at + random.nextInt(2) * length, Arrays.copyOfRange(other, from, end));
            }
        };
    }

    @FunctionalInterface
    private interface Change {
        byte of(byte each);
    }

    private static byte[] with(byte[] bytes, int at, Change change) {
        if (at < bytes.length) {
            bytes[at] = change.of(bytes[at]);
        }
        return bytes;
    }

    private static byte[] spliced(byte[] bytes, int from, int to, byte[] between) {
        byte[] made = new byte[from + between.length + bytes.length - to];
        System.arraycopy(bytes, 0, made, 0, from);
        System.arraycopy(between, 0, made, from, between.length);
        System.arraycopy(bytes, to, made, from + between.length, bytes.length - to);
        return made;
    }
}
