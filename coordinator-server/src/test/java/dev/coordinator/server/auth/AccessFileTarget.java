package dev.coordinator.server.auth;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessPolicy.CredentialStatus;
import dev.coordinator.server.auth.AccessPolicy.SignatureRateLimiter;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.config.ConfigErrors;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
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

/**
 * Fuzz target for access files. A caller without credentials must be rejected unless the file has {@code anonymous}.
 */
public final class AccessFileTarget implements FuzzTarget {

    private final Path file = file();

    private static Path file() {
        try {
            Path file = Files.createTempFile("access", ".yaml");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Files.write(file, input);
        ConfigErrors configErrors = new ConfigErrors("access");
        Optional<AccessRules> accessRules = YamlFile.read(file, new FileReader(), configErrors)
                .flatMap(root -> new AccessRulesParser(
                                configErrors, FixedTokenIssuer::keys, new ManualTime().setWallClock(Instant.EPOCH))
                        .parse(root));
        try {
            configErrors.throwIfAny();
        } catch (ConfigurationException rejected) {
            return false;
        }
        accessRules.ifPresent(AccessFileTarget::ask);
        return accessRules.isPresent();
    }

    private static void ask(AccessRules accessRules) {
        CallerCredentials nothing =
                new CallerCredentials(Optional.empty(), PresentedCertificate.NONE, false, "10.0.0.1");
        CredentialStatus credentialStatus = new AccessPolicy(
                        accessRules, TokenRevocations.NONE, Map.of(), new SignatureRateLimiter(new ManualTime()))
                .evaluate(nothing, true);
        require(
                credentialStatus.failure().isEmpty()
                        || accessRules.anonymousPrincipal().isEmpty()
                        || !accessRules.revoked().isEmpty(),
                "an anonymous caller is rejected although the file names a principal for it");
        require(
                credentialStatus.failure().isPresent()
                        || accessRules.anonymousPrincipal().isPresent(),
                "an anonymous caller is accepted although the file names no principal for it");
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(
                        FixedTokenIssuer.RULES,
                        "anonymous: guest\nopen: [health, metrics]\ngrants: [{to: [guest], may: [read], pools: [\"*\"]}]\n",
                        """
                        certificates: [{match: "URI:spiffe://x/*/*", name: "a-${2}"}]
                        revoked: ["a-*"]
                        unix_socket: ops
                        grants: [{to: ["a-*"], may: [check_in], pools: [p], instances: ["${name}"]}]
                        """)
                .stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
