package dev.coordinator.server.api.setup;

import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.revision.RevisionInstaller;
import dev.coordinator.server.revision.RevisionInstaller.OperatorPush;
import dev.coordinator.server.revision.RevisionInstaller.RevisionOutcome;
import dev.coordinator.server.revision.RevisionRefusedException;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.PushTarget;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** gRPC service by which {@code coordctl setup --push} gives this node a revision. Works without a quorum. */
public final class SetupEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(SetupEndpoint.class);

    private final Optional<RevisionTarget> target;
    private final Semaphore oneAtATime = new Semaphore(1);

    /** The installer, the one thread that may use it, and the node's place in its cluster. */
    public record RevisionTarget(
            RevisionInstaller installer, Executor files, StorageId storageId, Supplier<Roster> roster) {

        /** Installs a revision, on the thread of {@link #files}. */
        public PushRevisionResponse install(PushRevisionRequest request) throws RevisionRefusedException, IOException {
            RevisionOutcome outcome = installer.installFromOperator(new OperatorPush(
                    request.getNodeId(),
                    request.getRevision(),
                    request.getSignedRevision(),
                    request.getPrivateKey(),
                    request.getOperatorToken(),
                    request.getDryRun()));
            // Only now: a node that joins later gets this revision's revocations from this one.
            Roster members = roster.get();
            PushRevisionResponse.Builder response = PushRevisionResponse.newBuilder()
                    .setPreviousRevision(outcome.previous())
                    .addAllChanges(outcome.changes())
                    .setNeedsAllNodes(outcome.needsAllNodes())
                    .setChangesKeyOrNames(outcome.changesKeyOrNames())
                    .setChangesCertificate(outcome.changesCertificate())
                    .setStorageId(storageId.number())
                    .setRosterVersion(members.version());
            for (ClusterMember member : members.members().values()) {
                response.addMembers(PushTarget.newBuilder()
                        .setNodeId(member.id().value())
                        .setApiAddress(member.api().toString())
                        .setStorageId(member.storageId().number()));
            }
            return response.build();
        }
    }

    /** The target is empty for a server that has no files. */
    public SetupEndpoint(Optional<RevisionTarget> target) {
        this.target = target;
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(SetupServiceGrpc.getServiceDescriptor())
                .addMethod(SetupServiceGrpc.getPushRevisionMethod(), calls.blocking(this::pushRevision))
                .build();
    }

    private PushRevisionResponse pushRevision(PushRevisionRequest request) {
        if (target.isEmpty()) {
            throw new ApiException(ApiErrors.filesNotManaged("this server has no files that a revision could replace"));
        }
        if (!oneAtATime.tryAcquire()) {
            throw new ApiException(ApiErrors.limitReached("revisions", "revision at a time", 1));
        }
        try {
            return BlockingCalls.runOn(target.get().files(), () -> install(target.get(), request));
        } finally {
            oneAtATime.release();
        }
    }

    private static PushRevisionResponse install(RevisionTarget target, PushRevisionRequest request) {
        try {
            return target.install(request);
        } catch (RevisionRefusedException refused) {
            String why = String.valueOf(refused.getMessage());
            throw new ApiException(
                    refused.isAboutTheNode() ? ApiErrors.filesNotManaged(why) : ApiErrors.revisionRefused(why));
        } catch (IOException | RuntimeException failed) {
            LOG.error("event=revision-not-written why=\"{}\"", failed.toString());
            throw new ApiException(ApiErrors.internalError());
        }
    }
}
