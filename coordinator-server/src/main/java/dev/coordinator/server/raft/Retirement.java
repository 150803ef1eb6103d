package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import dev.coordinator.server.raft.transport.ReplacementNotice;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * End of a node whose cluster was replaced by a recovery.
 *
 * <p>When power returns to the lost sites, their nodes start again. Together they are a quorum of the old cluster, and
 * would grant leases beside the new one. So a node that receives a {@link ReplacementNotice} marks its data directory
 * and stops.
 */
final class Retirement {

    private static final Logger LOG = LoggerFactory.getLogger(Retirement.class);

    private final DataDirectory directory;
    private final FatalErrorLatch fatalErrorLatch;
    private Optional<String> reason = Optional.empty();
    private boolean isRunning;

    Retirement(DataDirectory directory, FatalErrorLatch fatalErrorLatch) {
        this.directory = directory;
        this.fatalErrorLatch = fatalErrorLatch;
    }

    /** Retires the data directory, and stops the node if it has started. */
    synchronized void noticed(ReplacementNotice notice, Endpoint source) {
        if (reason.isPresent()) {
            return;
        }
        String why = "cluster " + notice.oldClusterId() + " was replaced by cluster " + notice.newClusterId()
                + ", as the node at " + source + " reports. To use this machine again, empty its data directory and"
                + " add it to the new cluster";
        reason = Optional.of(why);
        LOG.error("event=cluster-replaced new_cluster={} reported_by={}", notice.newClusterId(), source);
        try {
            directory.retire(why);
        } catch (IOException refused) {
            LOG.error("event=data-folder-not-retired", refused);
        }
        if (isRunning) {
            fatalErrorLatch.raise(why, new IllegalStateException("the cluster was replaced"));
        }
    }

    /** @throws DataDirectoryException if a notice has arrived */
    synchronized void requireNoNotice() throws DataDirectoryException {
        if (reason.isPresent()) {
            throw new DataDirectoryException(DirectoryProblem.RETIRED, "this node is retired: " + reason.get());
        }
    }

    /** From now on, a notice stops the process. */
    synchronized void markRunning() throws DataDirectoryException {
        requireNoNotice();
        isRunning = true;
    }
}
