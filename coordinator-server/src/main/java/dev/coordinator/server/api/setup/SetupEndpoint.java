package dev.coordinator.server.api.setup;

import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.revision.RevisionInstaller;
import dev.coordinator.server.revision.RevisionInstaller.OperatorPush;
import dev.coordinator.server.revision.RevisionInstaller.RevisionOutcome;
import dev.coordinator.server.revision.RevisionRefusedException;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** gRPC service by which {@code coordctl setup --push} gives this node a revision. Works without a quorum. */
public final class SetupEndpoint extends SetupServiceGrpc.SetupServiceImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(SetupEndpoint.class);

    private final Optional<RevisionTarget> target;
    private final CallExecutors executors;
    private final Semaphore oneAtATime = new Semaphore(1);

    /** The installer, and the one thread that may use it. */
    public record RevisionTarget(RevisionInstaller installer, Executor files) {}

    /** The target is empty for a server that has no files. */
    public SetupEndpoint(Optional<RevisionTarget> target, CallExecutors executors) {
        this.target = target;
        this.executors = executors;
    }

    @Override
    public void pushRevision(PushRevisionRequest request, StreamObserver<PushRevisionResponse> observer) {
        Responder<PushRevisionResponse> responder = Responder.to(observer, executors);
        if (target.isEmpty()) {
            responder.fail(ApiErrors.filesNotManaged("this server has no files that a revision could replace"));
            return;
        }
        if (!oneAtATime.tryAcquire()) {
            responder.fail(ApiErrors.limitReached("revisions", "revision at a time", 1));
            return;
        }
        try {
            target.get().files().execute(() -> {
                Runnable response = install(target.get().installer(), request, responder);
                oneAtATime.release();
                response.run();
            });
        } catch (RejectedExecutionException stopping) {
            oneAtATime.release();
            responder.fail(ApiErrors.nodeStopping());
        }
    }

    /** Returns what sends the response, so that the caller's next request finds the node free. */
    private static Runnable install(
            RevisionInstaller installer, PushRevisionRequest request, Responder<PushRevisionResponse> responder) {
        try {
            RevisionOutcome outcome = installer.installFromOperator(new OperatorPush(
                    request.getNodeId(),
                    request.getRevision(),
                    request.getSignedRevision(),
                    request.getPrivateKey(),
                    request.getOperatorToken(),
                    request.getDryRun()));
            return () -> responder.send(() -> PushRevisionResponse.newBuilder()
                    .setPreviousRevision(outcome.previous())
                    .addAllChanges(outcome.changes())
                    .setNeedsAllNodes(outcome.needsAllNodes())
                    .build());
        } catch (RevisionRefusedException refused) {
            String why = String.valueOf(refused.getMessage());
            return () -> responder.fail(
                    refused.isAboutTheNode() ? ApiErrors.filesNotManaged(why) : ApiErrors.revisionRefused(why));
        } catch (IOException | RuntimeException failed) {
            LOG.error("event=revision-not-written why=\"{}\"", failed.toString());
            return () -> responder.fail(ApiErrors.internalError());
        }
    }
}
