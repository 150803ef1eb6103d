package dev.coordinator.server.auth;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessControl.AccessMeter;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult;
import dev.coordinator.server.auth.AccessRules.TokenHash;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Access control with rules in a file and a clock that the test advances. */
final class AccessNode {

    static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");

    final List<String> reported = new ArrayList<>();
    final Path file;
    final ManualTime time = new ManualTime().setWallClock(NOW);
    volatile int leftOutKeys;
    private final AccessControl control;

    AccessNode(Path folder, String... lines) throws ConfigurationException {
        file = folder.resolve("access.yaml");
        write(lines);
        control = AccessControl.open(
                file,
                new AccessMeter() {
                    @Override
                    public void authenticationFailed(AuthenticationFailure.CredentialProblem reason) {
                        reported.add("refused " + reason);
                    }

                    @Override
                    public void permissionDenied(Permission permission) {
                        reported.add("denied " + permission);
                    }

                    @Override
                    public void fileChecked(boolean isInForce) {
                        reported.add(isInForce ? "in force" : "not in force");
                    }

                    @Override
                    public void keySetsChecked(int failing, int leftOut) {
                        leftOutKeys = leftOut;
                    }
                },
                time);
    }

    AccessControl control() {
        return control;
    }

    void write(String... lines) {
        try {
            Files.writeString(file, String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Checks the file until a change is detected and considered complete. */
    void reloadRules() {
        control.tick();
        control.tick();
    }

    synchronized void advanceSeconds(long seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    AuthenticationResult showing(String token) {
        return showing(token, "10.0.0.1");
    }

    AuthenticationResult showing(String token, String source) {
        return control.authenticate(
                new CallerCredentials(Optional.of("Bearer " + token), PresentedCertificate.NONE, false, source));
    }

    AuthenticationResult showing(List<String> certificateNames) {
        return showing(new PresentedCertificate(certificateNames, Long.MAX_VALUE));
    }

    AuthenticationResult showing(PresentedCertificate certificate) {
        return control.authenticate(new CallerCredentials(Optional.empty(), certificate, false, "10.0.0.1"));
    }

    AuthenticationResult withoutCredentials(boolean local) {
        return control.authenticate(
                new CallerCredentials(Optional.empty(), PresentedCertificate.NONE, local, "10.0.0.1"));
    }

    static Authentication known(AuthenticationResult authenticationResult) {
        if (authenticationResult instanceof AuthenticationResult.Authenticated authenticated) {
            return authenticated.authentication();
        }
        throw new AssertionError("rejected: " + authenticationResult);
    }

    static AuthenticationFailure rejected(AuthenticationResult authenticationResult) {
        if (authenticationResult instanceof AuthenticationResult.Unauthenticated rejected) {
            return rejected.failure();
        }
        throw new AssertionError("accepted: " + authenticationResult);
    }

    static String hash(String token) {
        return TokenHash.of(token).toString();
    }
}
