package dev.coordinator.common.text;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Set of tokens that must never be accepted again. It only grows: wherever two such sets meet, in the folder of {@code
 * coordctl setup}, on a node or in a restore, their union is kept. So the order in which they meet doesn't matter.
 *
 * @param ids sorted. A token's id is the first 12 hexadecimal digits of its SHA-256, which reveal nothing about it
 */
public record RevokedTokens(List<String> ids) {

    /** They must fit into a revision. A larger set keeps its lowest ids, so that all nodes still arrive at the same one. */
    public static final int MAX_TOKENS = 20_000;

    private static final int DIGITS = 12;
    private static final String HASH_PREFIX = "sha256:";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{" + DIGITS + "}");

    public static final RevokedTokens NONE = new RevokedTokens(List.of());

    /** Leaves out what is no id, because it could match no token. */
    public RevokedTokens {
        ids = ids.stream()
                .filter(RevokedTokens::isId)
                .distinct()
                .sorted()
                .limit(MAX_TOKENS)
                .toList();
    }

    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** Returns the id of a hash as an access file has it, in lower case. */
    public static String idOf(String hash) {
        return hash.substring(HASH_PREFIX.length(), HASH_PREFIX.length() + DIGITS);
    }

    public boolean contains(String id) {
        return Collections.binarySearch(ids, id) >= 0;
    }

    public RevokedTokens with(Collection<String> more) {
        return more.stream().allMatch(this::contains)
                ? this
                : new RevokedTokens(Stream.concat(ids.stream(), more.stream()).toList());
    }
}
