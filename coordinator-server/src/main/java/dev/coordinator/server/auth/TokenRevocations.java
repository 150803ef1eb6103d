package dev.coordinator.server.auth;

import dev.coordinator.common.text.RevokedTokens;

/**
 * What a node knows about revoked tokens. It takes precedence over the access file.
 *
 * @param isComplete false on a joining node that has not learned the cluster's revoked tokens yet. Such a node accepts no
 *     token of its access file
 */
public record TokenRevocations(RevokedTokens tokens, boolean isComplete) {

    public static final TokenRevocations NONE = new TokenRevocations(RevokedTokens.NONE, true);
}
