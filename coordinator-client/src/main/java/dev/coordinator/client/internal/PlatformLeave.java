package dev.coordinator.client.internal;

import java.util.concurrent.CompletableFuture;

/**
 * Leave of a membership whose platform, such as Spring, decides how long a shutdown may take. Implemented by the memberships
 * of the client library. No method blocks.
 */
public interface PlatformLeave {

    /**
     * Begins to leave, and keeps the lease until the runs and the listener have stopped. The close timeout begins then.
     *
     * <p>The platform may interrupt a run, or close its connections. So a run that throws from now on, or returns with its
     * thread interrupted, counts as interrupted. A run on the calling thread ends now, because it waits for the shutdown.
     *
     * @return completes when the membership has ended
     */
    CompletableFuture<Void> leaveWithPlatform();

    /** Ends the membership now. A lease that it still holds expires, and its runs are interrupted. */
    void abandon();
}
