package dev.coordinator.server.api.checkin;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.signing.TokenSigner;
import dev.coordinator.server.signing.TokenSigner.FencingClaims;
import dev.coordinator.time.Time;
import dev.coordinator.v1.SessionRequest;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Issues fencing tokens for check-ins that request one. A token is signed only after the lease was committed and
 * applied; a response without a lease has no token.
 */
public record FencingTokenIssuer(TokenSigner signer, Time time) {

    private static final String AUDIENCE =
            "at most " + FencingClaims.MAX_AUDIENCE_CHARACTERS + " characters, each of them one that a URI may have";

    /**
     * Request for a token.
     *
     * @param arrivedMillis when the check-in arrived, by this node's wall clock. The client sent it earlier and the
     *     leader stamps it later, so a lease counted from here ends before the cluster can grant it to another instance
     */
    record TokenRequest(String audience, long arrivedMillis) {

        static final TokenRequest NOTHING = new TokenRequest("", 0);
    }

    /**
     * Token for a response.
     *
     * @param token empty: none
     * @param isUnavailable whether a token was requested but could not be signed
     */
    record IssuedToken(String token, boolean isUnavailable) {

        static final IssuedToken NONE = new IssuedToken("", false);
        static final IssuedToken UNAVAILABLE = new IssuedToken("", true);
    }

    static void validateAudience(String audience, FieldViolations violations) {
        violations.require(
                audience.isEmpty() || FencingClaims.isAudience(audience), "fencing_audience", AUDIENCE, audience);
    }

    /** Must be called when the check-in arrives. */
    TokenRequest tokenRequest(String audience) {
        return audience.isEmpty() ? TokenRequest.NOTHING : new TokenRequest(audience, time.millis());
    }

    TokenRequest tokenRequest(SessionRequest request) {
        return switch (request.getMessageCase()) {
            case CHECK_IN -> tokenRequest(request.getCheckIn().getFencingAudience());
            case RENEWAL -> tokenRequest(request.getRenewal().getFencingAudience());
            case LEAVE, MESSAGE_NOT_SET -> TokenRequest.NOTHING;
        };
    }

    /** Passes the token to {@code callback}: at once if there is none, otherwise on any thread. */
    void issue(TokenRequest requested, CommandResult commandResult, Consumer<IssuedToken> callback) {
        Optional<FencingClaims> claims = claims(requested, commandResult);
        if (claims.isEmpty()) {
            callback.accept(IssuedToken.NONE);
        } else {
            signer.sign(
                    claims.get(),
                    token -> callback.accept(
                            token.map(text -> new IssuedToken(text, false)).orElse(IssuedToken.UNAVAILABLE)));
        }
    }

    private static Optional<FencingClaims> claims(TokenRequest requested, CommandResult commandResult) {
        if (requested.audience().isEmpty()
                || !(commandResult instanceof CommandResult.CheckInResult checkedIn)
                || checkedIn.validity().validMillis() <= 0) {
            return Optional.empty();
        }
        Optional<LeaseEpoch> held = checkedIn.validity().epoch();
        return held.map(leaseEpoch -> new FencingClaims(
                checkedIn.pool(),
                checkedIn.instance(),
                leaseEpoch,
                requested.audience(),
                requested.arrivedMillis(),
                checkedIn.validity().validMillis()));
    }
}
