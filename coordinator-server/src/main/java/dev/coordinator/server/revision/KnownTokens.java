package dev.coordinator.server.revision;

import com.google.common.collect.ImmutableSortedMap;
import dev.coordinator.common.text.RevokedTokens;
import java.util.Map;

/**
 * What a backup says about the tokens of its cluster.
 *
 * @param callers the name of the caller of each valid token, by the token's id
 */
public record KnownTokens(RevokedTokens revoked, Map<String, String> callers) {

    public static final KnownTokens NONE = new KnownTokens(RevokedTokens.NONE, Map.of());

    public KnownTokens {
        callers = ImmutableSortedMap.copyOf(callers);
    }
}
