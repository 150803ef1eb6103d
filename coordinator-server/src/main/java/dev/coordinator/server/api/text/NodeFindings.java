package dev.coordinator.server.api.text;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.TypicalLatency;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.Glob;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.IssuerCertificate;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponseOrBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Everything about a node and its cluster that an operator should know or repair, as far as that node can tell. */
public final class NodeFindings {

    /** A node that is this many log entries behind is more than a few batches late. */
    private static final long MAX_LAG = 10_000;

    private static final int MIN_FREE_PERCENT = 10;

    /** A disk is about to be full if it has less than both. So neither a large nor a small disk is a problem too early. */
    private static final int LAST_FREE_PERCENT = 5;

    private static final long LAST_FREE_BYTES = 1L << 30;

    /** A certificate's end is a problem in the last quarter of its warning, and at most for so long. */
    private static final Duration MAX_EXPIRY_PROBLEM = Duration.ofDays(7);

    /**
     * A solid-state disk needs a few milliseconds at most, a hard disk some tens. A disk that needs this long is
     * overloaded or failing, and a few such writes in a row use up the second that elections and check-ins have.
     */
    private static final long SLOW_WRITE_MILLIS = 100;

    /** The default election timeout: a node must write to disk before it votes, and such a vote comes too late. */
    private static final long STALLED_WRITE_MILLIS = 1_000;

    static final String RELOADED = "fix the file; it is read again every second";

    private final StatusResponseOrBuilder status;
    private final String self;
    private final List<Finding> found = new ArrayList<>();

    private NodeFindings(StatusResponseOrBuilder status) {
        this.status = status;
        this.self = status.getNodeId();
    }

    /** Returns the findings for a node's status, problems first. */
    public static List<Finding> of(StatusResponseOrBuilder status, boolean isStalled) {
        NodeFindings findings = new NodeFindings(status);
        findings.checkRole(isStalled);
        if (status.getRole() == NodeRole.NODE_ROLE_LEADER) {
            findings.checkQuorum();
        }
        status.getNodesList().forEach(findings::checkNode);
        findings.found.addAll(LinkFindings.of(status));
        findings.checkDisk();
        status.getCertificatesList().forEach(findings::checkCertificate);
        findings.checkAccess();
        findings.found.sort(Comparator.comparing(Finding::getSeverity).reversed());
        return findings.found;
    }

    /** Problem of the cluster: no pool matches a pattern of {@code pools.required}. */
    public static Finding missingPool(Glob pattern) {
        return finding(
                Severity.SEVERITY_PROBLEM,
                "primary",
                "",
                "the required pool " + pattern + " does not exist, so it has no primary",
                PoolFindings.REQUIRED_REMEDY);
    }

    /** Problem of a node without a leader: its configuration has other addresses for it than its roster. */
    public static Finding moved(StatusResponseOrBuilder status, ClusterMember known, ClusterMember configured) {
        return finding(
                Severity.SEVERITY_PROBLEM,
                "addresses",
                known.id().value(),
                "may have moved: its configuration has " + configured.api() + " (raft " + configured.raft()
                        + "), but the cluster knows it at " + known.api() + " (raft " + known.raft() + ")",
                "if the other nodes have a leader: coordctl cluster move " + known.id() + " --api " + configured.api()
                        + " --raft " + configured.raft()
                        + "; otherwise "
                        + SetupRemedies.readdress(status)
                                .orElse("stop each node, and run on it: coordinator-server readdress --config FILE"));
    }

    /** Warning about a node that has started with a certificate that {@code coordinator-server check} rejects. */
    public static Finding distrusted(String node, String why) {
        return finding(
                Severity.SEVERITY_WARNING,
                "certificates",
                node,
                "uses a certificate that fails the check against its own authorities: " + why,
                RELOADED);
    }

    private void checkRole(boolean isStalled) {
        if (status.getRole() == NodeRole.NODE_ROLE_FAILED) {
            problem(
                    "leader-agreement",
                    self,
                    "stopped after a failure",
                    "on its machine run: journalctl -u coordinator-server -n 100");
        } else if (isStalled) {
            problem(
                    "quorum",
                    self,
                    "makes no progress, so the other nodes serve its clients",
                    "event=stalled in its log names the cause; see \"A node is stalled\" in docs/operate/troubleshoot.md");
        } else if (status.getWaitingToBeAdded()) {
            warn(
                    "change",
                    self,
                    "is running but not in the cluster yet",
                    "coordctl cluster add " + self + " --api HOST:PORT --raft HOST:PORT");
        } else if (status.getLeaderId().isEmpty()) {
            problem(
                    "quorum",
                    self,
                    "knows no leader; if a majority knows none, no lease is granted or renewed",
                    "coordctl doctor");
        }
        if (status.getDraining()) {
            warn(
                    "change",
                    self,
                    "is being drained and can't become leader",
                    "coordctl cluster drain " + self + " --undo");
        }
    }

    private void checkQuorum() {
        List<Node> voters = status.getNodesList().stream()
                .filter(node -> node.getStanding() != NodeStanding.NODE_STANDING_JOINING)
                .toList();
        long reachable = voters.stream()
                .filter(node -> node.getWithinReach() || node.getNodeId().equals(self))
                .count();
        int needed = voters.size() / 2 + 1;
        if (reachable < needed) {
            problem(
                    "quorum",
                    "",
                    "no quorum: only " + reachable + " of " + voters.size()
                            + " voters are reachable, so no lease is granted or renewed",
                    "coordctl doctor");
        } else if (reachable == needed && voters.size() > 1) {
            problem(
                    "quorum",
                    "",
                    "one more lost node means no quorum: " + reachable + " of " + voters.size()
                            + " voters follow the leader",
                    "repair the other nodes before any maintenance");
        } else {
            LinkFindings.criticalNodes(status).ifPresent(found::add);
        }
        if (voters.size() % 2 == 0) {
            warn(
                    "quorum",
                    "",
                    voters.size() + " voters tolerate no more lost nodes than " + (voters.size() - 1) + " would",
                    "add or remove a node");
        }
    }

    private void checkNode(Node node) {
        String id = node.getNodeId();
        if (node.hasWithinReach()
                && !node.getWithinReach()
                && !id.equals(self)
                && !LinkFindings.isBroken(status, self, id)) {
            warn("reachability", id, "does not respond to the leader", "check that it runs and reaches the others");
        }
        long lag = id.equals(self) ? status.getCommittedIndex() - status.getAppliedIndex() : node.getBehind();
        if (lag >= MAX_LAG) {
            warn("lag", id, "is " + lag + " log entries behind", "if it doesn't catch up, check its disk and log");
        }
        if (!node.getTrouble().isEmpty()) {
            warn("change", id, node.getTrouble(), "");
        }
        if (node.getStanding() == NodeStanding.NODE_STANDING_JOINING
                || node.getStanding() == NodeStanding.NODE_STANDING_LEAVING) {
            String change = node.getStanding() == NodeStanding.NODE_STANDING_JOINING ? "joining" : "leaving";
            warn("change", id, "is " + change + "; no other node can join or leave until then", "");
        }
    }

    private void checkDisk() {
        long free = status.getDiskFreeBytes();
        long onePercent = status.getDiskTotalBytes() / 100;
        if (free < onePercent * MIN_FREE_PERCENT) {
            add(
                    severity(free < Math.min(onePercent * LAST_FREE_PERCENT, LAST_FREE_BYTES)),
                    "disk-space",
                    self,
                    String.format(
                            Locale.ROOT,
                            "has %.1f of %.1f GiB free on its data disk; the node stops when the disk is full",
                            free / (double) (1 << 30),
                            status.getDiskTotalBytes() / (double) (1 << 30)),
                    "on its machine, check the free space with df -h, and the size of node.data_dir with du -sh");
        }
        LogWrites writes = status.getLogWrites();
        TypicalLatency latency = TypicalLatency.of(writes.getCount(), writes.getMedianUs(), writes.getP99Us());
        long typical = latency.micros() / 1000;
        long max = writes.getMaxUs() / 1000;
        if (typical >= SLOW_WRITE_MILLIS || max >= STALLED_WRITE_MILLIS) {
            add(
                    severity(typical >= STALLED_WRITE_MILLIS),
                    "disk-latency",
                    self,
                    "has a slow disk: " + latency.statistic() + " write latency " + DurationText.rough(typical)
                            + ", max " + DurationText.rough(max) + "; every commit waits for the disks of a majority",
                    "on its machine run: iostat -x 5 2; use a faster disk for node.data_dir, or a dedicated one");
        }
    }

    private void checkCertificate(ListenerCertificate certificate) {
        String listener = certificate.getListener();
        checkExpiry(
                "its " + listener + " certificate",
                certificate.getNotAfterMs(),
                certificate.getWarnFromMs(),
                true,
                SetupRemedies.renewal(status, certificate.getNotAfterMs())
                        .orElse(
                                "renew it with the tool that issued it, such as coordctl certs DIR --renew, then replace the files of "
                                        + certificate.getSubject()));
        for (IssuerCertificate issuer : certificate.getIssuersList()) {
            checkExpiry(
                    issuer.getTrusted()
                            ? "the CA " + issuer.getSubject() + ", which its " + listener + " listener trusts,"
                            : "the intermediate " + issuer.getSubject() + " in its " + listener + " certificate chain",
                    issuer.getNotAfterMs(),
                    issuer.getWarnFromMs(),
                    issuer.getOwnChain() || !hasSuccessor(issuer, certificate),
                    issuer.getTrusted()
                            ? SetupRemedies.caReplacement(status)
                                    .orElse(
                                            "remove it if it is unused; otherwise create a new CA and trust both for a while: see"
                                                    + " docs/operate/tls.md")
                            : "get a new chain from the issuer, and replace " + listener + ".tls.certificate");
        }
        if (certificate.getReloadFailedMs() > 0) {
            warn(
                    "certificates",
                    self,
                    "could not load the new files of its " + listener + " listener and still uses the old ones: "
                            + certificate.getReloadFailure(),
                    RELOADED);
        }
    }

    /** Whether the listener also trusts a CA that lasts longer, so that this one may be unused. */
    private static boolean hasSuccessor(IssuerCertificate issuer, ListenerCertificate certificate) {
        return issuer.getTrusted()
                && certificate.getIssuersList().stream()
                        .anyMatch(other -> other.getTrusted() && other.getNotAfterMs() > issuer.getNotAfterMs());
    }

    /** @param isNeeded whether connections certainly fail when it expires */
    private void checkExpiry(String what, long notAfterMillis, long warnFromMillis, boolean isNeeded, String remedy) {
        long left = notAfterMillis - status.getWallTimeMs();
        String end = ChangeText.time(notAfterMillis);
        if (left <= 0) {
            problem("certificates", self, what + " expired at " + end + "; new connections fail", remedy);
        } else if (status.getWallTimeMs() > warnFromMillis) {
            boolean isNear = left <= Math.min(MAX_EXPIRY_PROBLEM.toMillis(), (notAfterMillis - warnFromMillis) / 4);
            add(
                    severity(isNeeded && isNear),
                    "certificates",
                    self,
                    what + " expires in " + DurationText.rough(left) + ", at " + end,
                    remedy);
        }
    }

    private void checkAccess() {
        boolean isExposed = status.getNodesList().stream()
                .filter(node -> node.getNodeId().equals(self))
                .anyMatch(node -> HostPort.parse(node.getApiAddress())
                        .filter(HostPort::isLoopback)
                        .isEmpty());
        if (!status.hasAccess() && isExposed) {
            warn(
                    "access",
                    self,
                    "has no access rules: every client that reaches its API may do everything",
                    "configure access rules in api.access; see docs/operate/access.md");
        }
        if (status.getAccess().getReloadFailedMs() > 0) {
            warn(
                    "access",
                    self,
                    "could not load its changed access file and still uses the previous one: "
                            + status.getAccess().getReloadFailure(),
                    RELOADED);
        }
    }

    private void problem(String check, String node, String text, String remedy) {
        add(Severity.SEVERITY_PROBLEM, check, node, text, remedy);
    }

    private void warn(String check, String node, String text, String remedy) {
        add(Severity.SEVERITY_WARNING, check, node, text, remedy);
    }

    private void add(Severity severity, String check, String node, String text, String remedy) {
        found.add(finding(severity, check, node, text, remedy));
    }

    static Severity severity(boolean isProblem) {
        return isProblem ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING;
    }

    static Finding finding(Severity severity, String check, String node, String text, String remedy) {
        return Finding.newBuilder()
                .setCheck(check)
                .setSeverity(severity)
                .setNodeId(node)
                .setText(text)
                .setRemedy(remedy)
                .build();
    }
}
