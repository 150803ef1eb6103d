package dev.coordinator.client;

import java.util.List;
import java.util.Optional;

/**
 * State of a membership for health pages and logs. Use {@link Membership#isPrimary()} for decisions.
 *
 * @param role the role of this instance, according to the last response and the local copy of the lease
 * @param reason why the instance has this role, as the cluster names it, such as {@code ANOTHER_HOLDS}; empty if it
 *     gave none
 * @param primary the primary of the pool, according to the last response
 * @param nextInLine ids of the instances that would take over if the primary failed, best first, at most 2
 * @param paused whether an operator has suspended automatic failovers of the pool
 * @param failure why the latest check-in has failed; empty if it succeeded
 */
public record MemberStatus(
        MemberRole role,
        String reason,
        Optional<KnownPrimary> primary,
        List<String> nextInLine,
        boolean paused,
        Optional<String> failure) {

    static final MemberStatus UNKNOWN =
            new MemberStatus(MemberRole.UNKNOWN, "", Optional.empty(), List.of(), false, Optional.empty());

    public MemberStatus {
        nextInLine = List.copyOf(nextInLine);
    }

    MemberStatus withRole(MemberRole newRole) {
        return new MemberStatus(newRole, reason, primary, nextInLine, paused, failure);
    }

    MemberStatus withoutPrimary() {
        return new MemberStatus(role, reason, Optional.empty(), nextInLine, paused, failure);
    }

    MemberStatus withFailure(String newFailure) {
        return new MemberStatus(role, reason, primary, nextInLine, paused, Optional.of(newFailure));
    }
}
