package dev.coordinator.server.auth;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import com.nimbusds.jose.JOSEException;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessPolicy.CredentialStatus;
import dev.coordinator.server.auth.AccessPolicy.SignatureRateLimiter;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.config.ConfigErrors;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.YamlFile;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Fuzz target for the {@code Authorization} header. No change to an invalid token may make it valid. */
public final class TokensTarget implements FuzzTarget {

    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final String INSTANCE = "orders-1";

    private final AccessRules accessRules = rules();

    private static AccessRules rules() {
        try {
            Path file = Files.createTempFile("access", ".yaml");
            Files.writeString(file, FixedTokenIssuer.RULES);
            ConfigErrors configErrors = new ConfigErrors("access");
            Optional<AccessRules> accessRules = YamlFile.read(file, new FileReader(), configErrors)
                    .flatMap(root -> new AccessRulesParser(
                                    configErrors, FixedTokenIssuer::keys, new ManualTime().setWallClock(NOW))
                            .parse(root));
            Files.delete(file);
            return accessRules.orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean accepts(byte[] input) {
        String header = new String(input, StandardCharsets.ISO_8859_1);
        CallerCredentials shown =
                new CallerCredentials(Optional.of(header), PresentedCertificate.NONE, false, "10.0.0.1");
        CredentialStatus credentialStatus = new AccessPolicy(
                        accessRules, TokenRevocations.NONE, Map.of(), new SignatureRateLimiter(new ManualTime()))
                .evaluate(shown, true);
        if (credentialStatus.failure().isPresent()) {
            String why = credentialStatus.failure().get().message();
            require(header.length() < 24 || !why.contains(header.substring(8)), "a rejection reveals the token");
            return false;
        }
        boolean isKnown = credentialStatus.credentialKind().equals("token")
                ? credentialStatus.principal().name().equals("ops")
                        && header.strip().endsWith(FixedTokenIssuer.TOKEN)
                : credentialStatus.principal().name().equals(INSTANCE);
        require(isKnown, "an invalid token is accepted: " + credentialStatus.principal());
        return true;
    }

    @Override
    public List<byte[]> seeds() throws JOSEException {
        String signed = FixedTokenIssuer.signed(TestTokenIssuer.about(INSTANCE, NOW.plusSeconds(600))
                .claim("pool", "orders")
                .build());
        return List.of(
                ("Bearer " + FixedTokenIssuer.TOKEN).getBytes(StandardCharsets.ISO_8859_1),
                ("bearer " + signed).getBytes(StandardCharsets.ISO_8859_1));
    }
}
