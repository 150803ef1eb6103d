package dev.coordinator.server.auth;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.auth.AccessPolicy.CredentialStatus;
import dev.coordinator.server.auth.AccessPolicy.SignatureRateLimiter;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles;
import dev.coordinator.server.config.ReloadedFiles.ReloadStatus.Failure;
import dev.coordinator.time.Time;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Access rules in force, reloaded when their file or the key files that it names change, by the rules of
 * {@link ReloadedFiles}. Safe for use by any thread.
 */
public final class AccessControl {

    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);
    private static final int MAX_NAMES_SHOWN = 20;

    private final Path file;
    private final Time time;
    private final AccessMeter meter;
    private final RateLimiter failureLimiter;
    private final RateLimiter denialLimiter;
    private final SignatureRateLimiter signatureLimiter;
    private final ReloadedFiles<AccessRules> rules;
    private final RemoteKeySets remoteKeySets;
    private volatile TokenRevocations revocations = TokenRevocations.NONE;
    private volatile AccessPolicy policy;
    private volatile RulesInForce inForce;

    private AccessControl(Path file, AccessMeter meter, Time time) throws ConfigurationException {
        this.file = file;
        this.time = time;
        this.meter = meter;
        this.failureLimiter = RateLimiter.ofFailures(time);
        this.denialLimiter = RateLimiter.ofFailures(time);
        this.signatureLimiter = new SignatureRateLimiter(time);
        this.rules = new ReloadedFiles<>(files -> AccessRulesParser.read(file, files, time), time);
        this.remoteKeySets = new RemoteKeySets(this::renewPolicy, time);
        this.policy = new AccessPolicy(
                rules.value(),
                revocations,
                remoteKeySets.retain(rules.value().issuers().values()),
                signatureLimiter);
        this.inForce = RulesInForce.of(rules.texts());
        meter.fileChecked(true);
        logLoaded();
    }

    /**
     * Reads the rules. Fetches no keys before {@link #tick} or the first token.
     *
     * @throws ConfigurationException if the file is invalid; the message lists every problem with its line
     */
    public static AccessControl open(Path file, AccessMeter meter, Time time) throws ConfigurationException {
        return new AccessControl(file, meter, time);
    }

    /** The access file and the files that it names. Only for the thread that calls {@link #tick}. */
    public List<Path> files() {
        return rules.paths();
    }

    /**
     * Checks the files for changes, and starts the fetches of keys that are due. Call it about once a second, on a
     * thread that may wait for a disk.
     */
    public void tick() {
        switch (rules.tick()) {
            case RELOADED -> {
                renewPolicy();
                inForce = RulesInForce.of(rules.texts());
                logLoaded();
            }
            case REJECTED ->
                LOG.error(
                        "event=access-not-reloaded file={} why=\"{}\" then=\"the previous rules stay in force\"",
                        file,
                        status().failure().map(Failure::why).orElse("").replace('"', '\''));
            case RESTORED -> LOG.info("event=access-as-before file={}", file);
            case UNCHANGED -> {}
        }
        meter.fileChecked(status().failure().isEmpty());
        remoteKeySets.tick();
        meter.keySetsChecked(
                keySetFailures().size(),
                keysInUse().values().stream().mapToInt(IssuerKeys::leftOutCount).sum());
    }

    /**
     * Puts changed files in force before it returns, together with these revocations: a token that replaces a revoked one
     * works from the same moment. Only for the thread that calls {@link #tick}.
     */
    public void reload(TokenRevocations newRevocations) {
        boolean hasChanged = !revocations.equals(newRevocations);
        revocations = newRevocations;
        // A change takes effect when two successive checks have found it.
        tick();
        tick();
        if (hasChanged) {
            renewPolicy();
        }
    }

    /** Replaces the policy with its cache, so that every credential is judged again. */
    private synchronized void renewPolicy() {
        AccessRules now = rules.value();
        policy = new AccessPolicy(
                now, revocations, remoteKeySets.retain(now.issuers().values()), signatureLimiter);
    }

    private void logLoaded() {
        LOG.info("event=access-loaded file={} fingerprint={}", file, rules.fingerprint());
        deadGrants().forEach(why -> LOG.warn("event=grant-never-matches file={} why=\"{}\"", file, why));
        keysInFiles().forEach(RemoteKeySet::logLeftOut);
        List<String> unknown = rules.value().unknownRevoked();
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "event=revoked-unknown file={} count={} names={} why=\"no principal in the file has such a name;"
                            + " check the spelling\"",
                    file,
                    unknown.size(),
                    unknown.subList(0, Math.min(unknown.size(), MAX_NAMES_SHOWN)));
        }
    }

    /** Returns which rules are in force. Never blocks. */
    public ReloadedFiles.ReloadStatus status() {
        return rules.status();
    }

    /** Never blocks. */
    public RulesInForce inForce() {
        return inForce;
    }

    public Set<String> listedPrincipals() {
        return rules.value().listedPrincipals();
    }

    /** Whether a grant permits backups but no administration, as that for a timer does. */
    public boolean expectsBackups() {
        return rules.value().grants().stream()
                .anyMatch(grant -> grant.permissions().contains(Permission.BACKUP)
                        && !grant.permissions().contains(Permission.ADMINISTER));
    }

    /** Describes the grants whose claims can never match. */
    public List<String> deadGrants() {
        return rules.value().deadGrants().stream().limit(MAX_NAMES_SHOWN).toList();
    }

    /** Describes the key sets that can't be fetched. Never blocks. */
    public List<String> keySetFailures() {
        return remoteKeySets.failures();
    }

    /** Describes the keys that aren't used, in one sentence for each issuer that has any. Never blocks. */
    public List<String> leftOutKeys() {
        return keysInUse().entrySet().stream()
                .flatMap(keys -> keys.getValue().describeLeftOut().stream()
                        .map(why -> "leaves out keys of the issuer " + keys.getKey() + ", and rejects their tokens: "
                                + why))
                .toList();
    }

    private SortedMap<String, IssuerKeys> keysInUse() {
        SortedMap<String, IssuerKeys> keys = keysInFiles();
        keys.putAll(remoteKeySets.fetched());
        return keys;
    }

    private SortedMap<String, IssuerKeys> keysInFiles() {
        SortedMap<String, IssuerKeys> keys = new TreeMap<>();
        rules.value().issuers().forEach((name, issuer) -> {
            if (issuer.keySource() instanceof KeySetSource.KeyFile keyFile) {
                keys.put(name, keyFile.keys());
            }
        });
        return keys;
    }

    /** Whether anonymous callers may use it. */
    public boolean isPublic(PublicResource resource) {
        return policy.isPublic(resource);
    }

    /** Authenticates a caller. Never blocks, but may have to verify a signature, which costs CPU time. */
    public AuthenticationResult authenticate(CallerCredentials credentials) {
        CredentialStatus status = policy.evaluate(credentials, false);
        boolean isExpired = nowMillis() >= status.expiresAtMillis();
        Optional<AuthenticationFailure> authenticationFailure =
                isExpired ? Optional.of(AuthenticationFailure.expired()) : status.failure();
        if (authenticationFailure.isEmpty()) {
            return new AuthenticationResult.Authenticated(new Authentication(this, credentials, status));
        }
        return rejected(
                authenticationFailure.get().isTemporary() || failureLimiter.tryAcquire(credentials.source())
                        ? authenticationFailure.get()
                        : AuthenticationFailure.tooManyFailures());
    }

    private AuthenticationResult rejected(AuthenticationFailure authenticationFailure) {
        meter.authenticationFailed(authenticationFailure.reason());
        return new AuthenticationResult.Unauthenticated(authenticationFailure);
    }

    /**
     * Counts a denied request of an authenticated caller.
     *
     * @return whether to log it; false if the same principal was denied the same permission too often lately
     */
    public boolean recordDenial(String principal, Permission permission) {
        meter.permissionDenied(permission);
        return denialLimiter.tryAcquire(principal + " " + permission);
    }

    AccessPolicy policy() {
        return policy;
    }

    long nowMillis() {
        return time.millis();
    }

    /**
     * What nodes compare to find out whether they have the same rules.
     *
     * @param digest of the access file and its key files, without comment lines, empty lines and spaces at the ends of
     *     lines; empty: the node has no rules
     * @param revision of {@code coordctl setup} from which the file was installed; 0: none
     */
    public record RulesInForce(String digest, int revision) {

        public static final RulesInForce NONE = new RulesInForce("", 0);

        private static final Pattern REVISION = Pattern.compile("# Installed from a node file: revision ([0-9]{1,9}),");
        private static final int DIGITS = 12;

        /** @param texts the access file first */
        static RulesInForce of(List<String> texts) {
            Hasher digest = Hashing.sha256().newHasher();
            texts.stream()
                    .flatMap(String::lines)
                    .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#"))
                    .forEach(line -> digest.putString(line.stripTrailing() + "\n", StandardCharsets.UTF_8));
            Matcher heading = REVISION.matcher(texts.getFirst());
            return new RulesInForce(
                    digest.hash().toString().substring(0, DIGITS),
                    heading.lookingAt() ? Integer.parseInt(heading.group(1)) : 0);
        }
    }

    /** Result of {@link AccessControl#authenticate}. */
    public sealed interface AuthenticationResult {

        /** The caller is authenticated. */
        record Authenticated(Authentication authentication) implements AuthenticationResult {}

        /** The caller is not authenticated. */
        record Unauthenticated(AuthenticationFailure failure) implements AuthenticationResult {}
    }

    /** Receives counts for metrics. Must not block. */
    public interface AccessMeter {

        /** A caller failed to authenticate. */
        void authenticationFailed(AuthenticationFailure.CredentialProblem reason);

        /** An authenticated caller lacked a permission. */
        void permissionDenied(Permission permission);

        /**
         * The file was checked.
         *
         * @param isInForce false if the file is invalid and older rules are in force
         */
        void fileChecked(boolean isInForce);

        /**
         * The keys of the issuers were checked.
         *
         * @param failing the number of issuers whose latest fetch has failed
         * @param leftOut the number of keys that aren't used
         */
        default void keySetsChecked(int failing, int leftOut) {}
    }

    /** Resource that can be opened to anonymous callers, as it changes nothing and reveals little. */
    public enum PublicResource {
        /** The gRPC health service. Over HTTP, {@code /livez} and {@code /readyz} are always open. */
        HEALTH,
        /** The gRPC reflection service. */
        REFLECTION,
        /** {@code /metrics}. */
        METRICS;

        String configName() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Optional<PublicResource> ofConfigName(String word) {
            return Arrays.stream(values())
                    .filter(publicResource -> publicResource.configName().equals(word))
                    .findFirst();
        }
    }
}
