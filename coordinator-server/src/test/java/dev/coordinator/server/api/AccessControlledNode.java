package dev.coordinator.server.api;

import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.access.Audit;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AccessMeter;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.testing.ManualTime;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Test node with access control. Each token equals the name of its principal unless a test sets others. */
public final class AccessControlledNode implements AutoCloseable {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    public static final List<String> GRANTS = List.of(
            "grants:",
            "  - {to: [a, b], may: [check_in], pools: [orders, bills], instances: [\"${name}\"]}",
            "  - {to: [reader], may: [read], pools: [orders, \"o*\"]}",
            "  - {to: [ops], may: [operate], pools: [orders]}",
            "  - {to: [admin], may: [administer], pools: [\"*\"]}");

    public final List<Audit.AuditEntry> audited = new CopyOnWriteArrayList<>();
    public final List<LimitKind> reached = new CopyOnWriteArrayList<>();
    public final ManualTime accessTime = new ManualTime();
    public final TestNode node;
    private final AccessControl access;
    private final Path file;

    public AccessControlledNode(Path folder, String... rules) throws IOException {
        this(folder, Optional.empty(), rules);
    }

    public AccessControlledNode(Path folder, Optional<ListenerTls> tls, String... rules) throws IOException {
        file = folder.resolve("access.yaml");
        Files.write(file, List.of(rules));
        access = AccessControl.open(file, new Silence(), accessTime);
        ApiSecurity apiSecurity =
                new ApiSecurity(Optional.of(access), audited::add, reached::add, () -> {}, outcome -> {});
        node = tls.isPresent() ? TestNode.withTls(tls.get(), apiSecurity) : TestNode.signing(folder, apiSecurity);
    }

    /** Replaces the access rules, and checks open streams against them as the node does every second. */
    public void rules(String... rules) throws IOException {
        Files.write(file, List.of(rules));
        access.tick();
        access.tick();
        node.server.reauthorizeStreams();
    }

    /** Line of the access file for a principal with these tokens. */
    public static String principal(String name, String... tokens) {
        List<String> hashes = new ArrayList<>();
        for (String token : tokens) {
            hashes.add("{hash: \"" + hash(token) + "\"}");
        }
        return "  - {name: " + name + ", tokens: [" + String.join(", ", hashes) + "]}";
    }

    static String hash(String token) {
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256")
                                    .digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** Channel whose calls send the token. */
    public io.grpc.Channel showing(String token) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        return ClientInterceptors.intercept(node.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Rules with these principals, each with its own name as token. */
    public static String[] with(String... principals) {
        List<String> lines = new ArrayList<>(List.of("principals:"));
        for (String each : principals) {
            lines.add(principal(each, each));
        }
        lines.addAll(GRANTS);
        return lines.toArray(String[]::new);
    }

    public static String[] concat(String[] one, String[] other) {
        List<String> all = new ArrayList<>(List.of(one));
        all.addAll(List.of(other));
        return all.toArray(String[]::new);
    }

    @Override
    public void close() {
        node.close();
    }

    public static final class Silence implements AccessMeter {
        @Override
        public void authenticationFailed(AuthenticationFailure.CredentialProblem reason) {}

        @Override
        public void permissionDenied(Permission permission) {}

        @Override
        public void fileChecked(boolean isInForce) {}
    }
}
