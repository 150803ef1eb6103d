package dev.coordinator.cli.setup;

import com.google.common.hash.Hashing;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionHistory.RevisionEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The file with the folder's history. It is separate from the inventory, because release 1.1.0 would drop it from there.
 *
 * <p>A revision's id is a hash of its parent and its content. So a change by any tool or editor becomes a new revision.
 */
final class RevisionFile {

    private static final int ID_DIGITS = 16;

    private final Path file;

    RevisionFile(Path folder) {
        this.file = folder.resolve("revisions.txt");
    }

    /** Adds the inventory's revision if release 1.1.0 has made it. */
    RevisionHistory read(Inventory inventory) throws IOException {
        RevisionHistory history;
        try {
            history = Files.exists(file) ? RevisionHistory.parse(TextFiles.read(file)) : RevisionHistory.NONE;
        } catch (IllegalArgumentException damaged) {
            throw new IOException(
                    file + " " + damaged.getMessage() + ". Restore it from your backup of the folder", damaged);
        }
        return history.number() < inventory.revision()
                ? followedBy(history, inventory.revision(), inventory.accessRules(), inventory)
                : history;
    }

    /** Returns the history with a new revision, unless its last one has this content. */
    static RevisionHistory including(RevisionHistory history, String content, Inventory inventory) {
        List<RevisionEntry> entries = history.entries();
        String parent =
                entries.size() < 2 ? "" : entries.get(entries.size() - 2).id();
        boolean isLast = !entries.isEmpty() && entries.getLast().id().equals(id(parent, content));
        return isLast ? history : followedBy(history, history.number() + 1, content, inventory);
    }

    private static RevisionHistory followedBy(
            RevisionHistory history, int number, String content, Inventory inventory) {
        String parent = history.last().map(RevisionEntry::id).orElse("");
        return history.followedBy(
                new RevisionEntry(number, id(parent, content), RevisionHistory.checksum(inventory.accessRules())));
    }

    private static String id(String parent, String content) {
        return Hashing.sha256()
                .hashString(parent + "\n" + content, StandardCharsets.UTF_8)
                .toString()
                .substring(0, ID_DIGITS);
    }

    void write(RevisionHistory history) throws IOException {
        if (!Files.exists(file) || !TextFiles.read(file).equals(history.text())) {
            PrivateFiles.replace(file, history.text());
        }
    }
}
