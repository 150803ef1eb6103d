package dev.coordinator.server.config;

/** Name of a pool in which each {@code *} matches any characters. */
public final class PoolPattern {

    private final String text;
    private final Glob glob;

    PoolPattern(String text) {
        this.text = text;
        this.glob = Glob.parse(text);
    }

    public String text() {
        return text;
    }

    public boolean matches(String pool) {
        return glob.matches(pool);
    }

    /** The text with which all matching names begin. */
    public String prefix() {
        return text.split("\\*", 2)[0];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PoolPattern that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
