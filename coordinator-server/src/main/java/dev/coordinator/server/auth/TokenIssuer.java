package dev.coordinator.server.auth;

import com.google.common.collect.Maps;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.time.Time;
import java.text.ParseException;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Trusted issuer of signed tokens (JWT). */
final class TokenIssuer {

    /** Largest allowed difference between clocks. */
    static final Duration MAX_SKEW = Duration.ofMinutes(5);

    private final KeySetSource keySource;
    private final NameTemplate name;
    private final Duration skew;
    private final DefaultJWTClaimsVerifier<?> claims;

    /** @param name template for the principal's name, which refers to claims of the token */
    TokenIssuer(String issuer, String audience, KeySetSource keySource, NameTemplate name, Duration skew, Time time) {
        this.keySource = keySource;
        this.name = name;
        this.skew = skew;
        this.claims =
                new DefaultJWTClaimsVerifier<>(
                        audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("exp")) {
                    @Override
                    protected Date currentTime() {
                        return Date.from(time.instant());
                    }
                };
        claims.setMaxClockSkew((int) skew.toSeconds());
    }

    KeySetSource keySource() {
        return keySource;
    }

    /** Principal that a token claims, and when the token expires. */
    record TokenClaims(Principal principal, long expiresAtMillis) {}

    /** Parses a token without verifying anything; empty: it is not a signed token. */
    static Optional<SignedJWT> parse(String token) {
        try {
            SignedJWT parsed = SignedJWT.parse(token);
            return parsed.getJWTClaimsSet() == null ? Optional.empty() : Optional.of(parsed);
        } catch (ParseException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    static String issuerOf(SignedJWT token) throws ParseException {
        return Objects.requireNonNullElse(token.getJWTClaimsSet().getIssuer(), "");
    }

    /**
     * Checks the claims, but not the signature.
     *
     * @param variables of the claims that the principal keeps
     * @throws BadTokenException if the token is invalid; says why
     */
    TokenClaims checkClaims(SignedJWT token, Set<String> variables) throws BadTokenException {
        try {
            JWTClaimsSet claimsSet = token.getJWTClaimsSet();
            claims.verify(claimsSet, null);
            Principal principal = principalOf(claimsSet.getClaims(), variables);
            return new TokenClaims(
                    principal, claimsSet.getExpirationTime().toInstant().toEpochMilli() + skew.toMillis());
        } catch (BadJWTException e) {
            boolean expired = "Expired JWT".equals(e.getMessage());
            throw new BadTokenException(
                    expired
                            ? AuthenticationFailure.expired()
                            : AuthenticationFailure.badCredential("the token was rejected: " + e.getMessage()));
        } catch (ParseException _) {
            throw new BadTokenException(AuthenticationFailure.badCredential("the token's claims can't be read"));
        }
    }

    private Principal principalOf(Map<String, Object> all, Set<String> variables) throws BadTokenException {
        Function<String, List<String>> values =
                variable -> ClaimPath.values(all, variable.substring(Principal.CLAIMS.length()));
        String principalName = name.resolve(variable -> onlyValue(values.apply(variable)))
                .filter(Principal::isName)
                .orElseThrow(() -> new BadTokenException(
                        AuthenticationFailure.badCredential("the token's claims yield no principal name of "
                                + Principal.NAME_FORMAT + "; see jwt.name in the access file")));
        return new Principal(principalName, Maps.toMap(variables, values::apply));
    }

    private static Optional<String> onlyValue(List<String> values) {
        return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
    }

    /** Thrown when a token is invalid. */
    static final class BadTokenException extends Exception {

        private final transient AuthenticationFailure failure;

        BadTokenException(AuthenticationFailure authenticationFailure) {
            super(authenticationFailure.message(), null, false, false);
            this.failure = authenticationFailure;
        }

        AuthenticationFailure failure() {
            return failure;
        }
    }
}
