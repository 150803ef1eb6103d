package dev.coordinator.client;

import dev.coordinator.client.internal.Secrets;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A connection file, which {@code coordctl setup} writes for each application. It has all that a client needs: the
 * endpoints of the nodes, the CA's certificate and a token.
 *
 * <pre>{@code
 * Coordinator coordinator = Coordinator.to(ConnectionFile.read(Path.of("orders.connection"))).connect();
 * }</pre>
 *
 * <p>The endpoints are read once. The CA and the token of a regular file are read again for each new connection, so you
 * can replace the file without a restart. No message contains the token. Immutable.
 */
public final class ConnectionFile {

    /** Environment variable with the path or the content of a connection file. */
    public static final String VARIABLE = "COORDINATOR_CONNECTION_FILE";

    private static final String CONTENT = "the given text";
    private static final int MAX_SHOWN_PATH = 512;
    private static final int MIN_TOKEN = 20;

    /** What was read from each pipe, by its file key. A pipe gives its content only once. */
    private static final Map<Object, String> PIPES = new ConcurrentHashMap<>();

    private final String name;
    private final List<Endpoint> endpoints;
    private final Optional<String> site;
    private final List<String> nodeSites;
    private final ClientTls tls;
    private final ClientToken token;

    /** @param file from which the CA and the token can be read again */
    private ConnectionFile(String name, String content, Optional<Path> file) {
        this.name = name;
        ConnectionText text = new ConnectionText(content);
        String nodes = value(name, text, "endpoints");
        String firstToken = value(name, text, "token");
        List<String> certificates = text.certificates();
        if (certificates.isEmpty()) {
            throw incomplete(name, "CA certificate");
        }
        TextFiles.parse(name, ClientToken.from(() -> firstToken)::get);
        endpoints = TextFiles.parse(name, () -> Endpoint.parseAll(nodes));
        site = text.value("site");
        nodeSites = nodeSites(name, text, endpoints.size());
        // Readers of PEM files ignore the text around a certificate.
        tls = file.isPresent() && ConnectionText.isPem(content)
                ? ClientTls.trusting(file.get())
                : ClientTls.trustingPem(String.join("\n", certificates));
        token = ClientToken.from(() -> file.map(path -> value(name, new ConnectionText(textOf(path)), "token"))
                .orElse(firstToken));
    }

    /**
     * Reads a connection file, which may be a pipe.
     *
     * @throws IllegalArgumentException if the file is missing or is no connection file; the message names the file and
     *     the reason
     */
    public static ConnectionFile read(Path file) {
        Optional<Object> pipe = pipeKey(file);
        return pipe.isPresent()
                ? new ConnectionFile(
                        file.toString(), PIPES.computeIfAbsent(pipe.get(), key -> textOf(file)), Optional.empty())
                : new ConnectionFile(file.toString(), textOf(file), Optional.of(file.toAbsolutePath()));
    }

    /**
     * Reads a setting that has the path of a connection file, or its content, as secret stores deliver it.
     *
     * @throws IllegalArgumentException as {@link #read}
     */
    public static ConnectionFile of(String pathOrContent) {
        if (new File(pathOrContent).exists()) {
            return read(Path.of(pathOrContent));
        }
        if (new ConnectionText(pathOrContent).isContent()) {
            return new ConnectionFile(CONTENT, pathOrContent, Optional.empty());
        }
        if (mayBeSecret(pathOrContent)) {
            throw new IllegalArgumentException("the value is neither the path nor the content of a connection file."
                    + " It is not shown, because it may be a token");
        }
        return read(Path.of(pathOrContent));
    }

    /**
     * Reads the environment variable {@value #VARIABLE}, which has the path or the content of the file.
     *
     * @throws IllegalArgumentException if the variable is not set, or as {@link #read}
     */
    public static ConnectionFile fromEnvironment() {
        String value = System.getenv(VARIABLE);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException(VARIABLE + " is not set. Set it to the path of a connection file");
        }
        return TextFiles.parse(VARIABLE, () -> of(value));
    }

    /** Returns the gRPC endpoints of the nodes. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns the site of the caller; empty if the file names none. */
    public Optional<String> site() {
        return site;
    }

    /**
     * Returns the site of each node, in the order of {@link #endpoints}, with an empty text for a node without one. The
     * list is empty if the file names no sites of nodes.
     */
    public List<String> nodeSites() {
        return nodeSites;
    }

    /** Returns the gRPC endpoints of the nodes in a site. */
    public List<Endpoint> endpointsIn(String nodeSite) {
        return IntStream.range(0, nodeSites.size())
                .filter(index -> !nodeSite.isEmpty() && nodeSites.get(index).equals(nodeSite))
                .mapToObj(endpoints::get)
                .toList();
    }

    /** Returns TLS settings that trust only the cluster's CA. */
    public ClientTls tls() {
        return tls;
    }

    /** Returns the token that authenticates the application. */
    public ClientToken token() {
        return token;
    }

    private static boolean mayBeSecret(String value) {
        boolean looksLikePath = value.contains("/") || value.endsWith(".connection") || value.length() < MIN_TOKEN;
        return !looksLikePath || value.length() > MAX_SHOWN_PATH || Secrets.areIn(value);
    }

    private static Optional<Object> pipeKey(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.isOther() ? Optional.ofNullable(attributes.fileKey()) : Optional.empty();
        } catch (IOException reportedByTheReader) {
            return Optional.empty();
        }
    }

    private static List<String> nodeSites(String name, ConnectionText text, int nodes) {
        List<String> sites = text.value("node_sites")
                .map(list ->
                        Arrays.stream(list.split(",", -1)).map(String::strip).toList())
                .orElse(List.of());
        if (!sites.isEmpty() && sites.size() != nodes) {
            throw new IllegalArgumentException(name + ": node_sites has " + sites.size()
                    + " entries, but endpoints has " + nodes + ". Name one site for each node, in the same order");
        }
        return sites;
    }

    private static String textOf(Path file) {
        try {
            String text = TextFiles.read(file);
            if (text.indexOf('\uFFFD') >= 0) {
                throw new IOException(file + ": is in an 8-bit encoding such as Windows-1252. Save it as UTF-8 text");
            }
            return text;
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String value(String name, ConnectionText text, String key) {
        return text.value(key).orElseThrow(() -> incomplete(name, "line '" + key + " = ...'"));
    }

    private static IllegalArgumentException incomplete(String name, String missing) {
        return new IllegalArgumentException(name + " is not a complete connection file: it has no " + missing
                + ". Copy NAME.connection from the folder of `coordctl setup`");
    }

    /** Names the file, and omits its token. */
    @Override
    public String toString() {
        return "ConnectionFile[" + name + "]";
    }
}
