package dev.coordinator.server.config;

/** Name of a pool in which each {@code *} matches any characters. */
public record PoolPattern(Glob glob) {

    static PoolPattern parse(String text) {
        return new PoolPattern(Glob.parse(text));
    }

    public String text() {
        return String.join("*", glob.parts());
    }

    public boolean matches(String pool) {
        return glob.matches(pool);
    }

    /** The text with which all matching names begin. */
    public String prefix() {
        return glob.parts().getFirst();
    }

    @Override
    public String toString() {
        return text();
    }
}
