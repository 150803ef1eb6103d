package dev.coordinator.common.text;

/** Sentences about a link that fails although both nodes run. The nodes report most; {@code doctor} finds the rest. */
public final class BrokenLinkText {

    public static final String REMEDY =
            "check routes and firewalls between the nodes' raft addresses in both directions, and their logs for rejected certificates";

    private BrokenLinkText() {}

    public static String oneWay(String from, String to) {
        return "broken link: " + from + " does not reach " + to + ", although " + to + " runs";
    }

    /** The same text for either order of the nodes, so that a reader of both ends shows it once. */
    public static String bothWays(String one, String other) {
        return "broken link: " + (one.compareTo(other) < 0 ? one + " and " + other : other + " and " + one)
                + " both run, but don't reach each other";
    }
}
