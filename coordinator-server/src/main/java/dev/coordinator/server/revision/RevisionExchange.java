package dev.coordinator.server.revision;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.revision.v1.RevisionReport;
import dev.coordinator.server.auth.AccessControl.RulesInForce;
import dev.coordinator.server.auth.TokenRevocations;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.revision.RevisionInstaller.RevisionOutcome;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchange by which nodes compare their access rules, and fetch revoked tokens and newer revisions from each other.
 *
 * <p>A node reports its rules to every other one when it starts and when they change, until that one responds. The
 * response has the revoked tokens if they differ, and the signed revision if it is newer. A node that learns of a change
 * from a request asks back. So an idle cluster sends almost nothing, and a node that returns is up to date at once.
 *
 * <p>What {@code install} has revoked becomes a revocation of the cluster when most nodes have those rules.
 *
 * <p>A joining node accepts no token until a node that has it in its roster has sent the revoked ones. A push can't miss
 * it: that node either has the push's revocations when it responds, or it names the joining node to the push.
 *
 * <p>A node on a new machine may have the file of an outdated copy of the folder, with any number. So the response also
 * has the revision if the rules differ. The new node takes it if at least half of the others have these rules, and its
 * own history lacks it.
 *
 * <p>A node that starts waits up to 2 s for this exchange before it serves clients.
 */
public final class RevisionExchange {

    private static final Logger LOG = LoggerFactory.getLogger(RevisionExchange.class);

    /** No other request between nodes begins with a zero. */
    private static final byte[] PREFIX = "\0revision".getBytes(StandardCharsets.US_ASCII);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_CATCH_UP = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER_DISK_ERROR = Duration.ofSeconds(10);
    private static final Duration REPEAT = Duration.ofMinutes(1);
    private static final int MAX_REQUEST_BYTES = 1_024;

    private final NodeId self;
    private final StorageId storageId;
    private final Supplier<Roster> roster;
    private final Supplier<RulesInForce> inForce;
    private final RevisionInstaller installer;
    private final RevocationStore revocations;
    private final BiConsumer<NodeId, RevisionOutcome> audit;
    private final PeerTransport transport;
    private final Executor files;
    private final Time time;
    private final Map<NodeId, OtherNode> others = new ConcurrentHashMap<>();
    private volatile RevisionReport own = RevisionReport.getDefaultInstance();
    private int knownWrites;
    private TokenRevocations reportedRevocations = TokenRevocations.NONE;
    private final CountDownLatch firstRound = new CountDownLatch(1);

    /** What this node knows of another one. */
    private static final class OtherNode {

        /** Empty if it didn't respond. */
        volatile Optional<RevisionReport> report = Optional.empty();

        volatile boolean hasNews = true;

        /** These belong to the thread of the files. */
        long dueNanos;

        boolean isAwaited;
        String loggedRefusal = "";
    }

    /**
     * Creates the exchange of one node.
     *
     * @param audit receives each revision that was installed from another node
     * @param files the thread that calls {@link #tick}; it may wait for a disk
     */
    public RevisionExchange(
            NodeId self,
            StorageId storageId,
            Supplier<Roster> roster,
            Supplier<RulesInForce> inForce,
            RevisionInstaller installer,
            BiConsumer<NodeId, RevisionOutcome> audit,
            PeerTransport transport,
            Executor files,
            Time time) {
        this.self = self;
        this.storageId = storageId;
        this.roster = roster;
        this.revocations = installer.revocations();
        this.inForce = inForce;
        this.installer = installer;
        this.audit = audit;
        this.transport = transport;
        this.files = files;
        this.time = time;
    }

    /** Returns the transport for all other requests. Its service receives none of this exchange. */
    public PeerTransport otherRequests() {
        return transport.answeringFirst(
                request -> hasPrefix(request) ? Optional.of(respondTo(request)) : Optional.empty());
    }

    /** The number of responding nodes whose access rules differ from those of this one. Never blocks. */
    public long differingNodes() {
        String digest = inForce.get().digest();
        return others.values().stream()
                .flatMap(other -> other.report.stream())
                .filter(report -> !report.getAccessDigest().equals(digest))
                .count();
    }

    /** Sends the reports that are due. Call it every second. */
    public void tick() {
        installer.finishInterrupted();
        Set<NodeId> nodes = roster.get().members().keySet();
        others.keySet().retainAll(nodes);
        RulesInForce rules = inForce.get();
        // A joining node may not know the other nodes yet, and would be a majority alone.
        if (revocations.known().isComplete()
                && revocations.installed().revision() == rules.revision()
                && isOnMostNodes(rules.digest())) {
            revocations.adoptAccessFile();
        }
        boolean hasChanged = refreshOwnReport();
        for (NodeId node : nodes) {
            if (node.equals(self)) {
                continue;
            }
            OtherNode other = others.computeIfAbsent(node, _ -> new OtherNode());
            if (hasChanged) {
                other.hasNews = true;
            }
            if (!other.isAwaited && (other.hasNews || time.nanoTime() - other.dueNanos >= 0)) {
                ask(node, other);
            }
        }
        endFirstRoundIfNoneIsAwaited();
    }

    /**
     * Asks the other nodes, and waits until one has responded or all have failed. Call it before the node serves clients,
     * so that it doesn't begin with the rules of before its downtime.
     */
    public void catchUp() {
        if (inForce.get().revision() == 0) {
            return;
        }
        onFilesThread(this::tick);
        try {
            var _ = time.await(MAX_CATCH_UP, firstRound::await);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void endFirstRoundIfNoneIsAwaited() {
        if (others.values().stream().noneMatch(other -> other.isAwaited)) {
            firstRound.countDown();
        }
    }

    private boolean refreshOwnReport() {
        RulesInForce rules = inForce.get();
        if (!own.getNodeId().isEmpty()
                && installer.writes() == knownWrites
                && revocations.known().equals(reportedRevocations)
                && rules.revision() == own.getRevision()
                && rules.digest().equals(own.getAccessDigest())) {
            return false;
        }
        knownWrites = installer.writes();
        RevisionReport.Builder report = RevisionReport.newBuilder()
                .setNodeId(self.value())
                .setAccessDigest(rules.digest())
                .setRevision(rules.revision());
        try {
            report.setSignedRevision(installer.signedRevision());
            revocations.readAccessFile();
            installer.enforceRevocations();
        } catch (IOException failed) {
            LOG.error("event=revision-not-read why=\"{}\"", failed.toString());
        }
        reportedRevocations = revocations.known();
        List<String> revoked = reportedRevocations.tokens().ids();
        report.addAllRevokedTokens(revoked).setRevokedDigest(digest(revoked));
        own = report.build();
        return true;
    }

    private static String digest(List<String> ids) {
        return Hashing.sha256()
                .hashString(String.join(" ", ids), StandardCharsets.US_ASCII)
                .toString();
    }

    private void ask(NodeId node, OtherNode other) {
        other.hasNews = false;
        other.isAwaited = true;
        byte[] request = encode(summary(own).toBuilder()
                .setJoiningStorageId(revocations.known().isComplete() ? 0 : storageId.number())
                .build());
        transport.send(node, request, TIMEOUT, new PeerTransport.PeerCallback() {
            @Override
            public void responded(byte[] response) {
                Optional<RevisionReport> report = decode(response);
                onFilesThread(
                        () -> received(node, other, report, revocations.known().isComplete() ? REPEAT : RETRY));
            }

            @Override
            public void notSent() {
                onFilesThread(() -> received(node, other, Optional.empty(), RETRY));
            }

            @Override
            public void outcomeUnknown() {
                notSent();
            }
        });
    }

    private void onFilesThread(Runnable task) {
        try {
            files.execute(task);
        } catch (RejectedExecutionException stopping) {
            // The node asks again when it starts.
        }
    }

    private void received(NodeId node, OtherNode other, Optional<RevisionReport> report, Duration pause) {
        other.isAwaited = false;
        other.dueNanos = time.nanoTime() + pause.toNanos();
        other.report = report.map(RevisionExchange::summary);
        if (report.isEmpty()) {
            endFirstRoundIfNoneIsAwaited();
            return;
        }
        try {
            take(node, report.get());
        } catch (RevisionRefusedException refused) {
            logRefusal(node, other, String.valueOf(refused.getMessage()));
        } catch (IOException failed) {
            other.dueNanos = time.nanoTime() + RETRY_AFTER_DISK_ERROR.toNanos();
            logRefusal(node, other, failed.toString());
        }
        firstRound.countDown();
    }

    /** Takes the revoked tokens even if it refuses the revision. Both come into force at the same moment. */
    private void take(NodeId from, RevisionReport report) throws RevisionRefusedException, IOException {
        RevokedTokens before = revocations.known().tokens();
        revocations.add(report.getRevokedTokensList());
        if (report.getCompletesJoin()) {
            revocations.markComplete();
        }
        try {
            installOffered(from, report);
        } finally {
            installer.enforceRevocations();
            if (!revocations.known().tokens().equals(before)) {
                reportLockedOutCallers(from);
            }
        }
    }

    /** The installed rules still have a revoked token if this node has missed an {@code install}. */
    private void reportLockedOutCallers(NodeId from) {
        InstalledAccessRules rules = revocations.installed();
        String callers = String.join(
                ", ", InstalledAccessRules.callersWith(revocations.known().tokens(), rules.rules()));
        if (!callers.isEmpty()) {
            LOG.warn(
                    "event=revision-outdated callers=\"{}\" then=\"install this node's file from the current folder,"
                            + " with --overwrite\"",
                    callers);
            List<String> changes = List.of("revoked the token of " + callers);
            audit.accept(
                    from, new RevisionOutcome(rules.revision(), rules.revision(), "-", changes, false, false, false));
        }
    }

    private void installOffered(NodeId from, RevisionReport report) throws RevisionRefusedException, IOException {
        ByteString offered = report.getSignedRevision();
        Consumer<RevisionOutcome> record = outcome -> {
            if (outcome.isChange()) {
                audit.accept(from, outcome);
            }
        };
        if (installer.isUnconfirmed()) {
            long agreeing = countOthersWith(report.getAccessDigest());
            long all = roster.get().members().keySet().stream()
                    .filter(node -> !node.equals(self))
                    .count();
            if (report.getAccessDigest().equals(inForce.get().digest())) {
                // One of two others may be as outdated as this node.
                if (2 * agreeing > all) {
                    installer.confirm();
                }
            } else if (2 * agreeing >= all && !offered.isEmpty()) {
                Optional<RevisionOutcome> missed = installer.installIfMissed(offered);
                if (missed.isPresent()) {
                    record.accept(missed.get());
                    return;
                }
            }
        }
        if (!offered.isEmpty() && report.getRevision() > inForce.get().revision()) {
            record.accept(installer.installFromNode(offered));
        }
    }

    private boolean isOnMostNodes(String digest) {
        Set<NodeId> nodes = roster.get().members().keySet();
        boolean isHere = nodes.contains(self) && digest.equals(inForce.get().digest());
        return 2 * (countOthersWith(digest) + (isHere ? 1 : 0)) > nodes.size();
    }

    private long countOthersWith(String digest) {
        return others.values().stream()
                .flatMap(other -> other.report.stream())
                .filter(report -> report.getAccessDigest().equals(digest))
                .count();
    }

    private static void logRefusal(NodeId node, OtherNode other, String why) {
        if (!why.equals(other.loggedRefusal)) {
            other.loggedRefusal = why;
            LOG.warn("event=revision-refused from={} why=\"{}\"", node, why.replace('"', '\''));
        }
    }

    private byte[] respondTo(byte[] request) {
        RevisionReport mine = own;
        Optional<RevisionReport> theirs = request.length > MAX_REQUEST_BYTES ? Optional.empty() : decode(request);
        if (theirs.isEmpty()) {
            return encode(summary(mine));
        }
        RevisionReport asking = theirs.get();
        note(summary(asking));
        RevisionReport.Builder response = mine.toBuilder();
        boolean mayNeedRevision = asking.getRevision() > 0
                && (asking.getRevision() < mine.getRevision()
                        || !asking.getAccessDigest().equals(mine.getAccessDigest()));
        if (!mayNeedRevision) {
            response.clearSignedRevision();
        }
        if (isJoiningMember(asking)) {
            // Read after the roster, and not from the report, which may be a second old.
            TokenRevocations known = revocations.known();
            response.clearRevokedTokens()
                    .addAllRevokedTokens(known.tokens().ids())
                    .setCompletesJoin(known.isComplete());
        } else if (asking.getRevokedDigest().equals(mine.getRevokedDigest())) {
            response.clearRevokedTokens();
        }
        return encode(response.build());
    }

    private boolean isJoiningMember(RevisionReport asking) {
        return roster.get().members().values().stream()
                .anyMatch(member -> member.id().value().equals(asking.getNodeId())
                        && member.storageId().number() == asking.getJoiningStorageId());
    }

    /** The part of a report that is the same in every request and response of its node. */
    private static RevisionReport summary(RevisionReport report) {
        return report.toBuilder()
                .clearSignedRevision()
                .clearRevokedTokens()
                .clearJoiningStorageId()
                .clearCompletesJoin()
                .build();
    }

    /** Asks back only after a change, so that two nodes that disagree don't keep each other busy. */
    private void note(RevisionReport report) {
        others.forEach((node, other) -> {
            if (node.value().equals(report.getNodeId()) && !other.report.equals(Optional.of(report))) {
                other.report = Optional.of(report);
                other.hasNews = true;
            }
        });
    }

    private static boolean hasPrefix(byte[] message) {
        return message.length >= PREFIX.length && Arrays.equals(message, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    private static byte[] encode(RevisionReport report) {
        return Bytes.concat(PREFIX, report.toByteArray());
    }

    /** Empty for the response of a node that is still starting. */
    public static Optional<RevisionReport> decode(byte[] message) {
        if (!hasPrefix(message)) {
            return Optional.empty();
        }
        try {
            RevisionReport report =
                    RevisionReport.parser().parseFrom(message, PREFIX.length, message.length - PREFIX.length);
            return report.getNodeId().isEmpty() ? Optional.empty() : Optional.of(report);
        } catch (InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }
}
