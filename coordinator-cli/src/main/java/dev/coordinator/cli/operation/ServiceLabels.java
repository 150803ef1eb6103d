package dev.coordinator.cli.operation;

/** Labels that the host of an installed service or container reports. */
public final class ServiceLabels {

    /** The latest epoch in which all members have started on this host; 0: none yet. */
    public static final String STARTED_EPOCH = "coordinator/started-epoch";

    /** Its floating addresses, separated by spaces. */
    public static final String ADDRESSES = "coordinator/floating-ips";

    /** What it has installed, for people. */
    public static final String MEMBERS = "coordinator/members";

    private ServiceLabels() {}
}
