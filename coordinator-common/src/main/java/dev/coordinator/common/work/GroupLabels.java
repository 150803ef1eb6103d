package dev.coordinator.common.work;

/** Labels that the host of an installed group reports; see {@code docs/reference/pools.md}. */
public final class GroupLabels {

    /** The latest epoch in which all members have started on this host, and passed the liveness check; 0: none yet. */
    public static final String STARTED_EPOCH = "coordinator/started-epoch";

    /** In its place for a program with a liveness check: the latest epoch in which that has passed. */
    public static final String PASSED_EPOCH = "coordinator/passed-epoch";

    /** Present while a start is slow, and nothing has failed. Its value is how many seconds the start may take in all. */
    public static final String STILL_STARTING = "coordinator/still-starting";

    /** What doesn't work in its group. It repeats the problems, for the Ansible collection. */
    public static final String PART_DOWN = "coordinator/part-down";

    /** Its floating addresses, separated by spaces. */
    public static final String ADDRESSES = "coordinator/floating-ips";

    /** What it has installed: one member, or "the group (MEMBER, MEMBER)". */
    public static final String MEMBERS = "coordinator/members";

    /** The images of its containers, each as {@code NAME=ID}, separated by spaces. */
    public static final String IMAGES = "coordinator/images";

    /** The same with a hash of its content in place of each id, because one image can have two ids. */
    public static final String IMAGE_CONTENTS = "coordinator/image-contents";

    /** What can start without the lease, for people. The host also reports it as a doubt, from which a move takes its warning. */
    public static final String OUTSIDE_GATE = "coordinator/outside-gate";

    /** The values of {@code --accept} that its installation lacks, separated by spaces. */
    public static final String UNDECLARED = "coordinator/undeclared";

    /** Set by a unit that {@code install} has written, also for a program. {@code uninstall} takes it back. */
    public static final String INSTALLED = "coordinator/installed";

    /** An epoch, a space, and what was killed at the end of that epoch. It is set before the lease is released. */
    public static final String KILLED = "coordinator/killed";

    /** Which hook has failed in its latest term, and how. */
    public static final String HOOK_FAILED = "coordinator/hook-failed";

    /** The label by which a drain and the console find a host. */
    public static final String HOST = "host";

    private GroupLabels() {}
}
