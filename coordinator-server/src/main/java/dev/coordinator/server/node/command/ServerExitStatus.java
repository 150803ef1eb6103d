package dev.coordinator.server.node.command;

/** Exit statuses of {@code coordinator-server}; documented in docs/operate/troubleshoot.md. */
public final class ServerExitStatus {

    /** Success. */
    public static final int OK = 0;

    /** The command line or the configuration is wrong, or a file that it names can't be used at present. */
    public static final int USAGE = 2;

    /** The data directory or a backup was refused: an operator must look. */
    public static final int DATA_REFUSED = 3;

    /** The node can't start: a port is in use, the disk is full. */
    public static final int CANNOT_START = 4;

    /** The node stopped itself: it couldn't write its log, decode an entry, hold an invariant or make progress. */
    public static final int FAIL_STOP = 70;

    private ServerExitStatus() {}
}
