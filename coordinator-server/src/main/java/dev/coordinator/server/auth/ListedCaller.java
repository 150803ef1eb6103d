package dev.coordinator.server.auth;

import java.util.List;
import java.util.Set;

/**
 * A principal that an access file lists, for comparing two such files.
 *
 * @param tokenIds as {@link dev.coordinator.common.text.RevokedTokens} names them
 * @param grants that name it; equal texts permit the same
 */
public record ListedCaller(String name, Set<String> tokenIds, List<String> grants) {

    public ListedCaller {
        tokenIds = Set.copyOf(tokenIds);
        grants = List.copyOf(grants);
    }

    /** Returns the callers in the order of their names. Leaves out what is invalid, and reads no other file. */
    public static List<ListedCaller> allIn(String accessFile) {
        return AccessRulesParser.listedCallers(accessFile);
    }
}
