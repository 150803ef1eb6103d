package dev.coordinator.cli.setup;

import dev.coordinator.common.text.RevisionHistory;
import java.util.Collection;

/**
 * One state of the folder, without its certificates.
 *
 * @param history ends with this revision
 */
record FolderRevision(Inventory inventory, RevisionHistory history, Removals removals) {

    /**
     * Returns the state after a change. It keeps its number if nothing has changed.
     *
     * @param certificates any text that changes with the certificates
     */
    FolderRevision followedBy(Inventory changed, String certificates) {
        String content = changed.withRevision(0).withoutFormerTokens().json() + certificates;
        RevisionHistory next = RevisionFile.including(history, content, changed);
        return new FolderRevision(
                changed.withRevision(next.number()), next, removals.withDifference(inventory, changed));
    }

    FolderRevision withRevoked(Collection<String> tokenIds) {
        return new FolderRevision(inventory, history, removals.withTokens(tokenIds));
    }
}
