package dev.coordinator.client.internal;

import dev.coordinator.client.Incarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Facts by which a state directory proves that earlier incarnations are dead, for the client and for {@code coordctl
 * run}.
 *
 * <p>A free lock proves that only if it is the very lock that those incarnations held. A live incarnation has its lock
 * file open, so until the next boot no other file has the same device and inode: not a copy, and not a file that has
 * replaced it.
 */
public final class StateProof {

    private StateProof() {}

    /** Returns the device and the inode of a file, such as {@code 2049:131077}. Doesn't open the file. */
    public static String fileId(Path file) throws IOException {
        Map<String, Object> attributes = Files.readAttributes(file, "unix:dev,ino");
        return attributes.get("dev") + ":" + attributes.get("ino");
    }

    /**
     * Returns as many of these dead incarnations as one check-in may name: the first, which is the last one that the
     * cluster is known to have registered, and the latest.
     */
    public static List<Long> toSupersede(List<Long> dead) {
        if (dead.size() <= Incarnation.MAX_SUPERSEDED) {
            return dead;
        }
        List<Long> fewer = new ArrayList<>(dead.subList(0, 1));
        fewer.addAll(dead.subList(dead.size() - Incarnation.MAX_SUPERSEDED + 1, dead.size()));
        return fewer;
    }
}
