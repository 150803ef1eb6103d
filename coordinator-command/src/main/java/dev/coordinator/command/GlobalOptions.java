package dev.coordinator.command;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Options that every command accepts, before or after its name. */
public final class GlobalOptions {

    @Option(
            names = "--connection",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 99,
            description = "Connection file of 'coordctl setup', with the endpoints, the CA and a token. Default: "
                    + "COORDINATOR_CONNECTION_FILE, unless an option or variable names other endpoints.")
    @Nullable
    String connection;

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            scope = ScopeType.INHERIT,
            order = 100,
            description = "Nodes of the cluster, as HOST:PORT or unix:/PATH; the first one that responds is used. "
                    + "Default: COORDCTL_ENDPOINTS, then the profile, then localhost:7400.")
    @Nullable
    String endpoints;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 101,
            description = "Use TLS, and trust the certificate authorities in this PEM file, or with 'system' those "
                    + "that this Java trusts. Default: COORDCTL_CA, then the profile, then plaintext.")
    @Nullable
    String ca;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 102,
            description = "Client certificate (PEM). Default: COORDCTL_CERT, then the profile.")
    @Nullable
    String cert;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 103,
            description = "Private key of the client certificate (PEM). Default: COORDCTL_KEY, then the " + "profile.")
    @Nullable
    String key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 104,
            description = "Authenticate with the token in this file. Default: COORDCTL_TOKEN, which is the token "
                    + "itself, then COORDCTL_TOKEN_FILE, then the profile.")
    @Nullable
    String tokenFile;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            order = 105,
            description = "Time limit of a request, for all endpoints together. Default: the profile, then 5s.")
    @Nullable
    String timeout;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            order = 106,
            description = "Output format: table, wide or json.")
    @Nullable
    String output;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            order = 107,
            description = "Profile in ~/.config/coordctl/config to use. Default: COORDCTL_PROFILE, then 'default'.")
    @Nullable
    String profile;

    @Option(
            names = {"-q", "--quiet"},
            scope = ScopeType.INHERIT,
            order = 108,
            description = "Print only the result and errors.")
    boolean quiet;

    @Option(names = "--debug", scope = ScopeType.INHERIT, order = 109, description = "Print stack traces of errors.")
    boolean debug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 110,
            description = "Show this help and exit.")
    boolean help;

    /** See {@link CommandContext#withConnectionOptions}. */
    GlobalOptions withConnectionOptions(Function<String, Optional<String>> given) {
        GlobalOptions copy = new GlobalOptions();
        copy.endpoints = given.apply("--endpoints").orElse(endpoints);
        copy.profile = given.apply("--profile").orElse(profile);
        copy.connection = given.apply("--connection").orElse(connection);
        copy.ca = given.apply("--ca").orElse(ca);
        copy.cert = given.apply("--cert").orElse(cert);
        copy.key = given.apply("--key").orElse(key);
        copy.tokenFile = given.apply("--token-file").orElse(tokenFile);
        copy.timeout = timeout;
        copy.output = output;
        copy.quiet = quiet;
        copy.debug = debug;
        copy.help = help;
        return copy;
    }
}
