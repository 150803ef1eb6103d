package dev.coordinator.common.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Owner and mode of a folder. A class archive is code, so only its user and root may be able to replace it. */
record FolderAccess(int owner, int mode) {

    private static final int ROOT = 0;
    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int STICKY = 01000;

    static FolderAccess of(Path folder) throws IOException {
        return new FolderAccess(
                (Integer) Files.getAttribute(folder, "unix:uid"), (Integer) Files.getAttribute(folder, "unix:mode"));
    }

    /** Whether no other user can create a file in the folder. */
    boolean isExclusive(int user) {
        return isOwnedBy(user) && (mode & WRITABLE_BY_OTHERS) == 0;
    }

    /** Whether no other user can replace this user's files in the folder. In a sticky one, such as /tmp, none can. */
    boolean protectsFiles(int user) {
        return isExclusive(user) || (isOwnedBy(user) && (mode & STICKY) != 0);
    }

    private boolean isOwnedBy(int user) {
        return owner == user || owner == ROOT;
    }
}
