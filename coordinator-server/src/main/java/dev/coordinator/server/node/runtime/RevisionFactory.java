package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.revision.RevisionInstaller;
import dev.coordinator.server.revision.RevisionInstaller.RevisionOutcome;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.time.Time;
import java.io.IOException;

/** Creates the parts by which a node takes revisions of {@code coordctl setup}. */
final class RevisionFactory {

    private RevisionFactory() {}

    /** Completes the files of a revision that a crash has interrupted. Call it before the node reads them. */
    static RevocationStore openFiles(NodeConfiguration configuration, Time time) throws IOException {
        RevocationStore revocations = RevocationStore.open(configuration);
        new RevisionInstaller(configuration, revocations, known -> {}, time).finishInterrupted();
        return revocations;
    }

    /** Puts the revocations in force, and returns the installer that keeps them so. */
    static RevisionInstaller installer(
            NodeConfiguration configuration,
            RevocationStore revocations,
            NodeTlsContexts tls,
            ApiSecurity security,
            Time time) {
        security.access().ifPresent(access -> access.reload(revocations.known()));
        return new RevisionInstaller(
                configuration,
                revocations,
                known -> {
                    // A change takes effect when two successive checks have found it.
                    tls.reloadIfChanged();
                    tls.reloadIfChanged();
                    security.access().ifPresent(access -> access.reload(known));
                },
                time);
    }

    static Audit.AuditEntry auditEntry(NodeId from, RevisionOutcome outcome) {
        return new Audit.AuditEntry(
                Audit.AuditKind.OPERATION,
                "-",
                "certificate",
                from.value(),
                "raft",
                "PushRevision",
                "administer",
                "",
                "",
                "revision: " + outcome.revision() + " requested_by: " + outcome.author(),
                "OK",
                String.join(", ", outcome.changes()));
    }
}
