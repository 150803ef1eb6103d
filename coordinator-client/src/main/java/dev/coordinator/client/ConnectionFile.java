package dev.coordinator.client;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A connection file, which {@code coordctl setup} writes for each application. It has all that a client needs: the
 * endpoints of the nodes, the CA's certificate and a token.
 *
 * <pre>{@code
 * Coordinator coordinator = Coordinator.to(ConnectionFile.read(Path.of("orders.connection"))).connect();
 * }</pre>
 *
 * <p>The endpoints are read once. The CA and the token are read again for each new connection, so you can replace the
 * file without a restart. Immutable.
 */
public final class ConnectionFile {

    /** Environment variable with the path of a connection file. */
    public static final String VARIABLE = "COORDINATOR_CONNECTION_FILE";

    private static final Pattern ENDPOINTS = line("endpoints");
    private static final Pattern TOKEN = line("token");

    private final Path file;
    private final List<Endpoint> endpoints;

    private ConnectionFile(Path file, List<Endpoint> endpoints) {
        this.file = file;
        this.endpoints = endpoints;
    }

    /**
     * Reads a connection file.
     *
     * @throws IllegalArgumentException if the file is missing or is no connection file; the message names the file and
     *     the reason
     */
    public static ConnectionFile read(Path file) {
        String text = textOf(file);
        String endpoints = value(file, text, "endpoints", ENDPOINTS);
        String token = value(file, text, "token", TOKEN);
        if (!text.contains("-----END CERTIFICATE-----")) {
            throw notAConnectionFile(file, "CA certificate");
        }
        try {
            ClientToken.from(() -> token).get();
            return new ConnectionFile(file.toAbsolutePath(), Endpoint.parseAll(endpoints));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(file + ": " + invalid.getMessage(), invalid);
        }
    }

    /**
     * Reads the file that the environment variable {@value #VARIABLE} names.
     *
     * @throws IllegalArgumentException if the variable is not set, or as {@link #read}
     */
    public static ConnectionFile fromEnvironment() {
        String file = System.getenv(VARIABLE);
        if (file == null || file.isEmpty()) {
            throw new IllegalArgumentException(VARIABLE + " is not set. Set it to the path of a connection file");
        }
        return read(Path.of(file));
    }

    /** Returns the gRPC endpoints of the nodes. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns TLS settings that trust only the cluster's CA. */
    public ClientTls tls() {
        // Readers of PEM files ignore the text around a certificate.
        return ClientTls.trusting(file);
    }

    /** Returns the token that authenticates the application. */
    public ClientToken token() {
        return ClientToken.from(() -> value(file, textOf(file), "token", TOKEN));
    }

    private static Pattern line(String key) {
        return Pattern.compile("(?m)^[ \\t]*" + key + "[ \\t]*=(.*)$");
    }

    private static String textOf(Path file) {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String value(Path file, String text, String key, Pattern line) {
        Matcher found = line.matcher(text);
        if (!found.find() || found.group(1).isBlank()) {
            throw notAConnectionFile(file, "line '" + key + " = ...'");
        }
        return found.group(1).strip();
    }

    private static IllegalArgumentException notAConnectionFile(Path file, String missing) {
        return new IllegalArgumentException(file + " is not a complete connection file: it has no " + missing
                + ". Copy NAME.connection from the folder of `coordctl setup`");
    }

    /** Names the file, and omits its token. */
    @Override
    public String toString() {
        return "ConnectionFile[" + file + "]";
    }
}
