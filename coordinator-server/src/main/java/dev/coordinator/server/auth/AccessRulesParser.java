package dev.coordinator.server.auth;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.YamlParser;
import dev.coordinator.common.text.YamlParser.YamlNode;
import dev.coordinator.server.auth.AccessControl.PublicResource;
import dev.coordinator.server.auth.AccessRules.CertificateRule;
import dev.coordinator.server.auth.AccessRules.Grant;
import dev.coordinator.server.auth.AccessRules.TokenEntry;
import dev.coordinator.server.auth.AccessRules.TokenHash;
import dev.coordinator.server.auth.KeySetSource.KeyFile;
import dev.coordinator.server.auth.KeySetSource.KeyUrl;
import dev.coordinator.server.config.ConfigErrors;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.Glob;
import dev.coordinator.server.config.PathText;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.YamlFile;
import dev.coordinator.server.outbound.TrustedAuthorities;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parser of access files. Reports each mistake as a problem with its line; a file with a problem yields no rules. */
final class AccessRulesParser {

    private static final int MAX_PRINCIPALS = 10_000;
    private static final int MAX_TOKENS = 4;
    private static final int MAX_NAMES = 100;
    private static final int MAX_RULES = 1_000;
    private static final int MAX_ISSUERS = 16;
    private static final Duration DEFAULT_SKEW = Duration.ofSeconds(30);
    private static final Duration DEFAULT_REFRESH = Duration.ofMinutes(5);
    private static final List<String> TOP_KEYS =
            List.of("principals", "certificates", "jwt", "unix_socket", "anonymous", "open", "revoked", "grants");
    private static final List<String> PRINCIPAL_KEYS = List.of("name", "tokens", "certificates");
    private static final List<String> TOKEN_KEYS = List.of("hash", "expires");
    private static final List<String> GRANT_KEYS = List.of("to", "may", "pools", "instances");
    private static final List<String> ISSUER_KEYS =
            List.of("issuer", "audience", "keys", "name", "clock_skew", "ca_file", "token_file", "refresh");

    /** Texts that YAML and its tools write for "no principal", and for the opposite. */
    private static final Pattern NO = Pattern.compile("(?i)false|no|off|none|null|~");

    private static final Pattern NO_PRINCIPAL = Pattern.compile("(?i)" + NO.pattern() + "|disabled?|deny|denied|never");

    /** Claims that are times, and paths with an empty level. */
    private static final Pattern NO_CLAIM_TEXT = Pattern.compile("claims\\.(exp|nbf|iat)|.*\\.\\..*|.*\\.");

    private static final Pattern YES = Pattern.compile("(?i)true|yes|on");

    private final ConfigErrors errors;
    private final Function<Path, String> keyFiles;
    private final Set<String> listed = new LinkedHashSet<>();
    private final Set<TokenHash> hashes = new HashSet<>();
    private final List<TokenEntry> tokens = new ArrayList<>();
    private final Map<String, String> certificates = new HashMap<>();

    /** Patterns for names that certificates and signed tokens can yield. */
    private final List<NameTemplate> derivedNames = new ArrayList<>();

    /** Patterns for the names of callers with signed tokens. */
    private final List<NameTemplate> tokenNames = new ArrayList<>();

    /** Entries of {@code revoked} that match no principal. */
    private final List<String> unknownRevoked = new ArrayList<>();

    private final Time time;

    /** The access file; relative paths begin in its folder. */
    private Path file = Path.of("");

    /** @param keyFiles reads a key file; throws IllegalArgumentException that says what the file must be */
    AccessRulesParser(ConfigErrors errors, Function<Path, String> keyFiles, Time time) {
        this.errors = errors;
        this.keyFiles = keyFiles;
        this.time = time;
    }

    /**
     * Reads an access file and the key files that it names.
     *
     * @throws ConfigurationException with all problems, in the order of the file
     */
    static AccessRules read(Path path, FileReader files, Time time) throws ConfigurationException {
        ConfigErrors errors = new ConfigErrors(path.toString());
        AccessRulesParser parser = new AccessRulesParser(errors, file -> readKeyFile(path, file, files), time);
        parser.file = path;
        Optional<AccessRules> accessRules = YamlFile.read(path, files, errors).flatMap(parser::parse);
        errors.throwIfAny();
        return accessRules.orElseThrow(
                () -> new ConfigurationException(path, "contains no rules, so every request would be denied"));
    }

    /** Reads a key file; a relative path is resolved against the folder of the access file. */
    private static String readKeyFile(Path accessFile, Path file, FileReader files) {
        Path found = accessFile.toAbsolutePath().resolveSibling(file);
        try {
            return files.read(found);
        } catch (BoundedTextFile.UnreadableException e) {
            throw new IllegalArgumentException("must be a file that can be read (" + found + " " + e.why() + ")", e);
        }
    }

    /** Empty if the file holds no rules. Check the problems too. */
    Optional<AccessRules> parse(YamlNode root) {
        if (!(root instanceof YamlNode.Mapping mapping)) {
            errors.addAt(root.location(), "must be a section of keys, not " + root.description());
            return Optional.empty();
        }
        return Optional.of(parse(new SectionReader("", mapping, TOP_KEYS, errors)));
    }

    /** See {@link ListedCaller#allIn}. */
    static List<ListedCaller> listedCallers(String text) {
        ConfigErrors ignored = new ConfigErrors("");
        if (!(YamlParser.parse("", text, ignored).orElse(null) instanceof YamlNode.Mapping mapping)) {
            return List.of();
        }
        SectionReader top = new SectionReader("", mapping, TOP_KEYS, ignored);
        Map<String, List<String>> grants = new HashMap<>();
        for (SectionReader grant : top.sections("grants", MAX_RULES, GRANT_KEYS)) {
            String permitted = Stream.of("may", "pools", "instances")
                    .map(key -> grant.list(key, MAX_NAMES, Function.identity()))
                    .toList()
                    .toString();
            for (String name : grant.list("to", MAX_NAMES, Function.identity())) {
                grants.computeIfAbsent(name, _ -> new ArrayList<>()).add(permitted);
            }
        }
        Map<String, ListedCaller> callers = new TreeMap<>();
        for (SectionReader principal : top.sections("principals", MAX_PRINCIPALS, PRINCIPAL_KEYS)) {
            Set<String> ids = new HashSet<>();
            for (SectionReader token : principal.sections("tokens", MAX_TOKENS, TOKEN_KEYS)) {
                token.requiredSecret("hash", AccessRulesParser::parseHash).ifPresent(hash -> ids.add(hash.id()));
            }
            principal
                    .required("name", AccessRulesParser::name)
                    .ifPresent(name ->
                            callers.put(name, new ListedCaller(name, ids, grants.getOrDefault(name, List.of()))));
        }
        return List.copyOf(callers.values());
    }

    private AccessRules parse(SectionReader top) {
        top.sections("principals", MAX_PRINCIPALS, PRINCIPAL_KEYS).forEach(this::parsePrincipal);
        Optional<String> socket = principalOrNone(top, "unix_socket");
        Optional<String> anonymous = principalOrNone(top, "anonymous");
        socket.ifPresent(listed::add);
        anonymous.ifPresent(listed::add);
        List<CertificateRule> rules = new ArrayList<>();
        top.sections("certificates", MAX_RULES, List.of("match", "name"))
                .forEach(each -> certificateRule(each).ifPresent(rules::add));
        Map<String, TokenIssuer> issuers = new HashMap<>();
        top.sections("jwt", MAX_ISSUERS, ISSUER_KEYS).forEach(each -> issuer(each, issuers));
        List<Grant> grants = new ArrayList<>();
        List<String> deadGrants = new ArrayList<>();
        for (SectionReader section : top.sections("grants", MAX_RULES, GRANT_KEYS)) {
            List<String> to = section.nonEmptyList("to", MAX_NAMES, AccessRulesParser::granteePattern);
            Grant grant = grant(section, to);
            whyDead(grant, to).ifPresent(why -> deadGrants.add("grants[" + grants.size() + "] " + why));
            grants.add(grant);
        }
        return new AccessRules(
                listed,
                tokens,
                certificates,
                rules,
                issuers,
                socket,
                anonymous,
                publicResources(top),
                top.list("revoked", MAX_RULES, this::revoked),
                unknownRevoked,
                grants,
                deadGrants);
    }

    /** Explains why a claim of the grant can never match. Such a grant permits nothing, so it is no error. */
    private Optional<String> whyDead(Grant grant, List<String> to) {
        boolean reachesTokens = to.stream()
                .filter(pattern -> !listed.contains(pattern))
                .anyMatch(pattern -> tokenNames.stream().anyMatch(name -> name.canMatch(pattern)));
        if (reachesTokens) {
            return grant.claimVariables()
                    .filter(variable -> NO_CLAIM_TEXT.matcher(variable).matches())
                    .findFirst()
                    .map(variable -> "uses ${" + variable + "}, which never matches: no such claim has a text");
        }
        return grant.claimVariables()
                .findFirst()
                .map(variable -> "uses ${" + variable + "}, which never matches: only signed tokens have claims, and "
                        + (tokenNames.isEmpty() ? "jwt lists no issuer" : "no issuer's callers match its `to`"));
    }

    /** {@code anonymous: false} means that there is no such principal. */
    private static Optional<String> principalOrNone(SectionReader top, String key) {
        return top.optional(key, text -> NO_PRINCIPAL.matcher(text).matches() ? "" : name(text))
                .filter(name -> !name.isEmpty());
    }

    /** Without this key the health service is open, as load balancers and orchestrators need it. */
    private static Set<PublicResource> publicResources(SectionReader top) {
        return top.hasKey("open")
                ? Set.copyOf(top.list("open", PublicResource.values().length, AccessRulesParser::publicResource))
                : Set.of(PublicResource.HEALTH);
    }

    /**
     * Rejects only what can't be a name. A principal that was removed stays revoked, but an unknown name may also be a
     * typing error.
     */
    private Glob revoked(String text) {
        Glob names = namePattern(text);
        require(Principal.isName(text.replace('*', 'x')), text, "must be " + Principal.NAME_FORMAT + ", or * for any");
        boolean isKnown = listed.stream().anyMatch(names::matches)
                || derivedNames.stream().anyMatch(template -> text.contains("*") || template.canProduce(text));
        if (!isKnown) {
            unknownRevoked.add(text);
        }
        return names;
    }

    private void parsePrincipal(SectionReader section) {
        Optional<String> name = section.required("name", AccessRulesParser::name);
        String known = name.orElse("-");
        if (name.isPresent() && !listed.add(known)) {
            section.addProblem("name", known + " is listed twice");
        }
        for (SectionReader token : section.sections("tokens", MAX_TOKENS, TOKEN_KEYS)) {
            Optional<TokenHash> hash = token.requiredSecret("hash", AccessRulesParser::parseHash);
            Optional<Instant> expires = token.optional("expires", AccessRulesParser::parseInstant);
            if (hash.isPresent() && !hashes.add(hash.get())) {
                token.addProblem("hash", "is listed twice; a token can belong to one principal only");
            }
            hash.ifPresent(each -> tokens.add(new TokenEntry(each, known, expires)));
        }
        for (String certificate : section.list("certificates", MAX_NAMES, AccessRulesParser::certificate)) {
            if (certificates.put(certificate, known) != null) {
                section.addProblem("certificates", certificate + " is listed twice");
            }
        }
    }

    private Optional<CertificateRule> certificateRule(SectionReader section) {
        Optional<String> match = section.required("match", AccessRulesParser::certificateMatch);
        Optional<NameTemplate> name = section.required("name", AccessRulesParser::nameByStars);
        if (match.isEmpty() || name.isEmpty()) {
            return Optional.empty();
        }
        int stars = NameTemplate.parse(match.get()).stars();
        boolean known = name.get().stars() == 0
                && name.get().variables().stream()
                        .allMatch(variable -> variable.matches("[1-9]") && Integer.parseInt(variable) <= stars);
        if (!known) {
            section.addProblem(
                    "name",
                    "may refer to the " + stars + " stars of match as ${1} and so on, and must have" + " no stars");
            return Optional.empty();
        }
        derivedNames.add(name.get());
        return Optional.of(new CertificateRule(match.get(), name.get()));
    }

    private void issuer(SectionReader section, Map<String, TokenIssuer> issuers) {
        Optional<String> issuer = section.required("issuer", AccessRulesParser::text);
        Optional<String> audience = section.required("audience", AccessRulesParser::text);
        Optional<KeySetSource> keys = keySource(section, issuer.orElse("-"));
        NameTemplate name = section.optional("name", AccessRulesParser::nameByClaims)
                .orElseGet(() -> NameTemplate.parse("${" + Principal.CLAIMS + "sub}"));
        derivedNames.add(name);
        tokenNames.add(name);
        Duration skew =
                section.optional("clock_skew", AccessRulesParser::parseSkew).orElse(DEFAULT_SKEW);
        if (issuer.isPresent() && audience.isPresent() && keys.isPresent()) {
            TokenIssuer made = new TokenIssuer(issuer.get(), audience.get(), keys.get(), name, skew, time);
            if (issuers.put(issuer.get(), made) != null) {
                section.addProblem("issuer", issuer.get() + " is listed twice");
            }
        }
    }

    private Optional<KeySetSource> keySource(SectionReader section, String issuer) {
        Optional<String> authorities = section.optional("ca_file", this::authorities);
        Optional<Path> tokenFile =
                section.optional("token_file", text -> file.toAbsolutePath().resolveSibling(path(text)));
        Duration refresh =
                section.optional("refresh", AccessRulesParser::parseRefresh).orElse(DEFAULT_REFRESH);
        Optional<KeySetSource> source = section.required(
                "keys",
                text -> KeyUrl.isUrl(text)
                        ? new KeyUrl(issuer, KeyUrl.parseUrl(text), authorities, tokenFile, refresh)
                        : new KeyFile(IssuerKeys.parse(keyFiles.apply(path(text)))));
        if (source.filter(KeyFile.class::isInstance).isPresent()) {
            Stream.of("ca_file", "token_file", "refresh")
                    .filter(section::hasKey)
                    .forEach(key -> section.addProblem(key, "is allowed only if keys is a URL"));
        }
        return source;
    }

    private String authorities(String text) {
        String pem = keyFiles.apply(path(text));
        TrustedAuthorities.parse(pem);
        return pem;
    }

    private static Path path(String text) {
        return PathText.parse(text)
                .orElseThrow(() -> new IllegalArgumentException("must be a file"
                        + PathText.mistake(text).map(why -> " (" + why + ")").orElse("")));
    }

    private static Grant grant(SectionReader section, List<String> to) {
        Set<Permission> may =
                Set.copyOf(section.nonEmptyList("may", Permission.values().length, AccessRulesParser::permission));
        List<NameTemplate> pools = section.nonEmptyList("pools", MAX_NAMES, AccessRulesParser::poolOrInstancePattern);
        boolean checksIn = may.contains(Permission.CHECK_IN);
        if (checksIn != section.hasKey("instances")) {
            section.addProblem(
                    "instances",
                    checksIn
                            ? "is required with check_in: the instances to check in for, such as [\"${name}\"]"
                            : "is allowed only with check_in");
        }
        List<NameTemplate> instances = checksIn && section.hasKey("instances")
                ? section.nonEmptyList("instances", MAX_NAMES, AccessRulesParser::poolOrInstancePattern)
                : List.of();
        return new Grant(to.stream().map(AccessRulesParser::namePattern).toList(), may, pools, instances);
    }

    private static String name(String text) {
        requireNotBoolean(text);
        return require(Principal.isName(text), text, "must be " + Principal.NAME_FORMAT);
    }

    /** YAML turns these texts into booleans or null; none of them is meant as a principal's name. */
    private static void requireNotBoolean(String text) {
        require(!NO.matcher(text).matches() && !YES.matcher(text).matches(), text, "must be the name of a principal");
    }

    private static String text(String text) {
        return require(!text.isBlank() && text.length() <= 256, text, "must have 1 to 256 characters");
    }

    private static String certificate(String text) {
        return require(isAlternative(text), text, "must be DNS: or URI: and the name");
    }

    private static String certificateMatch(String text) {
        require(isAlternative(text), text, "must be DNS: or URI: and a pattern");
        return require(NameTemplate.parse(text).variables().isEmpty(), text, "must have stars and no variables");
    }

    private static boolean isAlternative(String text) {
        boolean known = text.startsWith(CertificateRule.DNS) || text.startsWith(CertificateRule.URI);
        return known && text.length() > 4 && text.length() <= 256;
    }

    private static String require(boolean isAllowed, String text, String what) {
        if (!isAllowed) {
            throw new IllegalArgumentException(what);
        }
        return text;
    }

    private static String granteePattern(String text) {
        requireNotBoolean(text);
        namePattern(text);
        return text;
    }

    private static Glob namePattern(String text) {
        require(!text.contains(","), text, "must be one name; write each name as a separate entry");
        return NameTemplate.parse(text)
                .toGlob(_ -> {
                    throw new IllegalArgumentException("must have no variables; * stands for any characters");
                })
                .orElseThrow();
    }

    private static NameTemplate nameByStars(String text) {
        requireNotBoolean(text);
        return NameTemplate.parse(text);
    }

    private static NameTemplate poolOrInstancePattern(String text) {
        require(!text.contains(","), text, "must be one name; write each name as a separate entry");
        NameTemplate template = NameTemplate.parse(text);
        boolean known =
                template.variables().stream().allMatch(variable -> variable.equals("name") || isClaim(variable));
        if (!known) {
            throw new IllegalArgumentException("may have no variables except ${name} and ${claims.…}");
        }
        return template;
    }

    private static NameTemplate nameByClaims(String text) {
        requireNotBoolean(text);
        NameTemplate template = NameTemplate.parse(text);
        if (template.stars() > 0 || !template.variables().stream().allMatch(AccessRulesParser::isClaim)) {
            throw new IllegalArgumentException("may have the variables ${claims.…}, and no stars");
        }
        return template;
    }

    private static boolean isClaim(String variable) {
        return variable.startsWith(Principal.CLAIMS) && variable.length() > Principal.CLAIMS.length();
    }

    private static TokenHash parseHash(String text) {
        return TokenHash.parse(text).orElseThrow(() -> new IllegalArgumentException("must be " + TokenHash.FORMAT));
    }

    private static Instant parseInstant(String text) {
        try {
            // YAML and tools that write it use a blank instead of the T.
            return Instant.parse(text.replace(' ', 'T'));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("must be a time such as 2027-01-31T00:00:00Z", e);
        }
    }

    private static Duration parseSkew(String text) {
        return DurationText.parse(text)
                .filter(skew -> skew.compareTo(TokenIssuer.MAX_SKEW) <= 0)
                .orElseThrow(() -> new IllegalArgumentException("must be a duration from 0s to 5m"));
    }

    private static Duration parseRefresh(String text) {
        return DurationText.parse(text)
                .filter(time -> time.toSeconds() >= 1 && time.compareTo(Duration.ofDays(1)) <= 0)
                .orElseThrow(() -> new IllegalArgumentException("must be a duration from 1s to 24h"));
    }

    private static Permission permission(String text) {
        return Permission.ofConfigName(text)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "must be check_in, read, operate, administer, read_checkpoints, write_checkpoints, set_lease_ttl or backup"));
    }

    private static PublicResource publicResource(String text) {
        return PublicResource.ofConfigName(text)
                .orElseThrow(() -> new IllegalArgumentException("must be health, reflection or metrics"));
    }
}
