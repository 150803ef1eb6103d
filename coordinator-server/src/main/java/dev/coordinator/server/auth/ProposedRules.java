package dev.coordinator.server.auth;

import dev.coordinator.server.auth.AccessPolicy.SignatureRateLimiter;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.util.Map;

/** Access rules that are not in force yet, and not in a file. */
public final class ProposedRules {

    private final AccessPolicy policy;

    private ProposedRules(AccessPolicy policy) {
        this.policy = policy;
    }

    /**
     * Parses the text as the content of this file.
     *
     * @throws ConfigurationException if the node could not load it
     */
    public static ProposedRules parse(Path file, String text, Time time) throws ConfigurationException {
        AccessRules rules = AccessRulesParser.read(file, FileReader.with(Map.of(file, text)), time);
        return new ProposedRules(
                new AccessPolicy(rules, TokenRevocations.NONE, Map.of(), new SignatureRateLimiter(time)));
    }

    /** Whether these rules let the caller with this token administer the whole cluster. */
    public boolean letAdminister(String token) {
        AccessPolicy.CredentialStatus status = policy.fromAuthorizationHeader("Bearer " + token, "", false);
        return status.failure().isEmpty()
                && status.grantedPermissions().allows(RequiredPermission.ofAllPools(Permission.ADMINISTER));
    }
}
