package dev.coordinator.testing;

/**
 * How many seeds or rounds the random searches try. {@code -Dsearch.depth=N} multiplies them all. The seeds are fixed, so a
 * deeper search includes the shallower ones.
 */
public final class SearchDepth {

    private static final int DEPTH = parse(System.getProperty("search.depth", "1"));

    private SearchDepth() {}

    /** Returns the number of seeds or rounds for a search that tries this many in {@code mvn verify}. */
    public static int times(int atDepthOne) {
        return Math.multiplyExact(DEPTH, atDepthOne);
    }

    private static int parse(String depth) {
        if (!depth.matches("[1-9][0-9]{0,3}")) {
            throw new IllegalArgumentException("-Dsearch.depth must be from 1 to 9999, but is '" + depth + "'");
        }
        return Integer.parseInt(depth);
    }
}
