package dev.coordinator.command;

import com.google.common.base.Suppliers;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.Secrets;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.command.Profile.OptionValue;
import dev.coordinator.common.text.DurationText;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Options of a command after all sources are combined: the command line before the environment before the profile before
 * the defaults.
 *
 * <p>One exception: if the command line names a profile, its endpoints and TLS settings precede {@code
 * COORDCTL_ENDPOINTS} and similar variables. {@code --profile staging} must not reach production because of a forgotten
 * variable.
 *
 * <p>A connection file comes directly after the command line, and then no variable or profile adds to the connection.
 * So its token is never mixed with the endpoints or the CA of another cluster.
 */
final class ResolvedOptions {

    private static final OptionValue DEFAULT_ENDPOINTS =
            new OptionValue("localhost:" + Endpoint.DEFAULT_PORT, ConnectionAdvice.DEFAULT_SOURCE);
    private static final OptionValue DEFAULT_TIMEOUT = new OptionValue("5s", "the default");
    private static final OptionValue DEFAULT_OUTPUT = new OptionValue("table", "the default");

    private static final String CONNECTION_FILE = "the connection file";
    private static final String SYSTEM = "system";
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";

    private final GlobalOptions options;
    private final Map<String, String> environment;
    private final Path home;
    private final Supplier<ChannelCredentials> channelCredentials = Suppliers.memoize(this::readCredentials);
    private final Supplier<Optional<NamedConnection>> connection = Suppliers.memoize(this::readConnection);
    private final Supplier<Profile> profile = Suppliers.memoize(this::readProfile);

    private record NamedConnection(String source, ConnectionFile file) {}

    ResolvedOptions(GlobalOptions options, Map<String, String> environment, Path home) {
        this.options = options;
        this.environment = environment;
        this.home = home;
    }

    List<Endpoint> endpoints() {
        // The library rejects https://, because its endpoints do not enable TLS. Here they do: see tls().
        return parsed(endpointsSetting(), text -> Endpoint.parseAll(text.replaceAll("(?i)https://", "http://")));
    }

    /** Returns the connection file that this command uses. */
    Optional<ConnectionFile> connectionFile() {
        return connection.get().map(NamedConnection::file);
    }

    /** Returns the option, variable or profile that set the endpoints, for messages. */
    String endpointsSource() {
        return endpointsSetting().source();
    }

    boolean hasEndpoints() {
        return !endpointsSetting().equals(DEFAULT_ENDPOINTS);
    }

    Duration timeout() {
        OptionValue optionValue = option("--timeout", options.timeout)
                .or(() -> profile.get().setting(Profile.TIMEOUT))
                .orElse(DEFAULT_TIMEOUT);
        Duration timeout = parsed(optionValue, DurationText::parseOrThrow);
        if (timeout.isZero()) {
            throw new UsageException(optionValue.source() + ": the timeout must be at least 1ms.");
        }
        return timeout;
    }

    OutputFormat output() {
        return parsed(
                option("--output", options.output)
                        .or(() -> profile.get().setting(Profile.OUTPUT))
                        .orElse(DEFAULT_OUTPUT),
                OutputFormat::parse);
    }

    /** TLS settings; empty: plaintext. */
    Optional<ClientTls> tls() {
        Optional<OptionValue> ca = setting("--ca", options.ca, "COORDCTL_CA", Profile.CA)
                .or(() -> connection.get().map(named -> new OptionValue(named.source(), CONNECTION_FILE)))
                .or(this::authoritiesOfHttps);
        Optional<OptionValue> cert = setting("--cert", options.cert, "COORDCTL_CERT", Profile.CERT);
        Optional<OptionValue> key = setting("--key", options.key, "COORDCTL_KEY", Profile.KEY);
        require(cert, key, "the certificate needs its private key: set it with --key");
        require(key, cert, "the private key needs its certificate: set it with --cert");
        require(cert, ca, "a client certificate needs TLS: set the trusted certificate authorities with --ca");
        return ca.map(authorities -> {
            ClientTls tls = trusting(authorities);
            return cert.isPresent() ? tls.showing(path(cert.get()), path(key.orElseThrow())) : tls;
        });
    }

    private Optional<OptionValue> authoritiesOfHttps() {
        OptionValue endpoints = endpointsSetting();
        return endpoints.value().toLowerCase(Locale.ROOT).contains("https://")
                ? Optional.of(new OptionValue(SYSTEM, endpoints.source()))
                : Optional.empty();
    }

    private ClientTls trusting(OptionValue authorities) {
        if (authorities.source().equals(CONNECTION_FILE)) {
            return connection.get().orElseThrow().file().tls();
        }
        return requireValue(authorities).equals(SYSTEM)
                ? ClientTls.trustingThisJava()
                : ClientTls.trusting(path(authorities));
    }

    /**
     * Credentials for TCP connections. The TLS files are read on first use. Each new connection reads them again, and
     * uses their previous content if the new one is invalid.
     *
     * @throws UsageException when a file is invalid
     */
    ChannelCredentials channelCredentials() {
        return channelCredentials.get();
    }

    private ChannelCredentials readCredentials() {
        Optional<ClientTls> tls = tls();
        boolean hasOwnCa = tls.flatMap(ClientTls::authorities).isPresent()
                || tls.flatMap(ClientTls::authoritiesPem).isPresent();
        if (hasOwnCa && System.getProperty(TRUST_STORE) == null) {
            // Otherwise Netty first initializes TLS with Java's own authorities, which takes a fifth of a command's
            // time.
            System.setProperty(TRUST_STORE, "NONE");
        }
        return tls.isPresent()
                ? CommonOptions.requireValid(tls.get()::credentials)
                : InsecureChannelCredentials.create();
    }

    /**
     * Token that authenticates coordctl to the nodes; empty: none.
     *
     * @throws UsageException when the configured token can't be read
     */
    Optional<ClientToken> token() {
        Optional<NamedConnection> named = connection.get();
        if (named.isPresent()) {
            return option("--token-file", options.tokenFile)
                    .map(this::tokenFromFile)
                    .or(() -> Optional.of(named.get().file().token()));
        }
        return option("--token-file", options.tokenFile)
                .or(() -> options.profile == null
                        ? Optional.empty()
                        : profile.get().setting(Profile.TOKEN_FILE))
                .map(this::tokenFromFile)
                .or(this::tokenFromVariable)
                .or(() -> setting("--token-file", null, "COORDCTL_TOKEN_FILE", Profile.TOKEN_FILE)
                        .map(this::tokenFromFile));
    }

    private ClientToken tokenFromFile(OptionValue optionValue) {
        Path file = path(optionValue);
        return checked(CommandContext.tokenIn(file), Secrets.hide(file.toString()));
    }

    /** Token from the variable that holds the token itself; a profile can't hold one. */
    private Optional<ClientToken> tokenFromVariable() {
        return setting("", null, "COORDCTL_TOKEN", "")
                .map(optionValue -> checked(ClientToken.from(optionValue::value), optionValue.source()));
    }

    private static ClientToken checked(ClientToken token, String origin) {
        try {
            var _ = CommonOptions.requireValid(origin, token::get);
            return token;
        } catch (UncheckedIOException unread) {
            throw new UsageException("The token can't be read: " + unread.getMessage() + ".");
        }
    }

    private static void require(Optional<OptionValue> given, Optional<OptionValue> needed, String why) {
        if (given.isPresent() && needed.isEmpty()) {
            throw new UsageException(given.get().source() + ": " + why + ".");
        }
    }

    private Path path(OptionValue optionValue) {
        String written = requireValue(optionValue);
        return written.startsWith("~/")
                ? home(optionValue.source()).resolve(written.substring(2))
                : parsed(optionValue, Path::of);
    }

    /** Requires a value: an empty variable counts as unset, but an empty line of the profile is an error. */
    private static String requireValue(OptionValue optionValue) {
        if (optionValue.value().isEmpty()) {
            throw new UsageException(
                    optionValue.source() + ": the value after '=' is missing. Add one, or delete the line.");
        }
        return optionValue.value();
    }

    /** @param needed the setting that needs the home directory, for the error message */
    private Path home(String needed) {
        if (!home.isAbsolute()) {
            throw new UsageException(needed + ": the home directory is unknown. Set HOME, or use an absolute path.");
        }
        return home;
    }

    private OptionValue endpointsSetting() {
        return setting("--endpoints", options.endpoints, "COORDCTL_ENDPOINTS", Profile.ENDPOINTS)
                .or(() -> connection
                        .get()
                        .map(named -> new OptionValue(
                                named.file().endpoints().stream()
                                        .map(Endpoint::toString)
                                        .collect(Collectors.joining(",")),
                                named.source())))
                .orElse(DEFAULT_ENDPOINTS);
    }

    /** The variable counts only if nothing else says where to connect, except the default profile. */
    private Optional<NamedConnection> readConnection() {
        boolean namesOtherNodes = option("--endpoints", options.endpoints).isPresent()
                || variable("COORDCTL_ENDPOINTS").isPresent()
                || ((options.profile != null || variable("COORDCTL_PROFILE").isPresent())
                        && profile.get().setting(Profile.ENDPOINTS).isPresent());
        return option("--connection", options.connection)
                .or(() -> namesOtherNodes ? Optional.empty() : variable(ConnectionFile.VARIABLE))
                .map(given -> {
                    String value = given.value().startsWith("~/") ? path(given).toString() : given.value();
                    ConnectionFile file = parsed(given, _ -> ConnectionFile.of(value));
                    String source = file.tls().authorities().map(Path::toString).orElse(given.source());
                    return new NamedConnection(source, file);
                });
    }

    private Optional<OptionValue> setting(String name, @Nullable String given, String variable, String key) {
        if (connection.get().isPresent()) {
            return option(name, given);
        }
        Optional<OptionValue> named =
                options.profile == null ? Optional.empty() : profile.get().setting(key);
        boolean elsewhere = options.profile != null
                && profile.get().setting(Profile.ENDPOINTS).isPresent();
        return option(name, given)
                .or(() -> named)
                .or(() -> elsewhere ? Optional.empty() : variable(variable))
                .or(() -> profile.get().setting(key));
    }

    private Profile readProfile() {
        String name = option("--profile", options.profile)
                .or(() -> variable("COORDCTL_PROFILE"))
                .map(OptionValue::value)
                .orElse(Profile.DEFAULT);
        String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        if (config.isEmpty() && !home.isAbsolute() && name.equals(Profile.DEFAULT)) {
            return Profile.EMPTY;
        }
        Path directory = config.isEmpty() ? home("profile '" + name + "'").resolve(".config") : Path.of(config);
        return Profile.read(directory.resolve("coordctl/config"), name);
    }

    private static Optional<OptionValue> option(String origin, @Nullable String value) {
        return value == null || value.isEmpty() ? Optional.empty() : Optional.of(new OptionValue(value, origin));
    }

    /**
     * Reads a variable without surrounding quotes and Windows line ends: files of variables often have them, and not
     * every program that reads such files removes them.
     */
    private Optional<OptionValue> variable(String name) {
        return option(name, Profile.unquoted(environment.getOrDefault(name, "")));
    }

    private static <T> T parsed(OptionValue optionValue, Function<String, T> parser) {
        return CommonOptions.requireValid(optionValue.source(), () -> parser.apply(requireValue(optionValue)));
    }

    enum OutputFormat {
        TABLE,
        WIDE,
        JSON;

        static OutputFormat parse(String text) {
            return Arrays.stream(values())
                    .filter(format -> format.name().toLowerCase(Locale.ROOT).equals(text.strip()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not one of table, wide, json"));
        }
    }
}
