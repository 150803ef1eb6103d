package dev.coordinator.spring;

import static dev.coordinator.spring.SettingException.check;

import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.DefaultInstanceId;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/** Applies the settings of an application to the client, with defaults from Spring Boot. */
final class ClientSettings {

    private ClientSettings() {}

    /** A training run for a class archive ends before the application joins, and may lack its files. It gets a closed client. */
    static Coordinator connect(CoordinatorProperties properties, Time time) {
        try {
            return connectToCluster(properties, time);
        } catch (SettingException e) {
            if (!"onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))) {
                throw e;
            }
            try (Coordinator closed = ClientTime.standaloneBuilder(time).connect()) {
                return closed;
            }
        }
    }

    private static Coordinator connectToCluster(CoordinatorProperties properties, Time time) {
        Optional<ConnectionFile> file = text(properties.connectionFile())
                .map(value -> check("coordinator.connection-file", () -> ConnectionFile.of(value)));
        CoordinatorBuilder builder = builder(properties, file);
        check("coordinator.attempt-timeout", () -> builder.attemptTimeout(properties.attemptTimeout()));
        check("coordinator.tls", () -> tls(properties.tls(), file).map(builder::tls));
        if (!properties.tokenFile().isEmpty()) {
            ClientToken token =
                    check("coordinator.token-file", () -> ClientToken.inFile(Path.of(properties.tokenFile())));
            check("coordinator.token-file", token::get);
            builder.token(token);
        }
        return ClientTime.set(builder, time).connect();
    }

    /** Returns a builder with the endpoints, and with the CA and the token if there is a connection file. */
    private static CoordinatorBuilder builder(CoordinatorProperties properties, Optional<ConnectionFile> file) {
        if (properties.endpoints().isEmpty() && file.isEmpty()) {
            throw new SettingException(
                    "coordinator.endpoints is missing.",
                    "Set it to the nodes of the cluster, such as coordinator.endpoints=n1:7400,n2:7400,n3:7400, or set"
                            + " coordinator.connection-file. To develop without a cluster, set coordinator.enabled=false.");
        }
        CoordinatorBuilder builder = check(
                "coordinator.endpoints",
                () -> Coordinator.to(
                        properties.endpoints().isEmpty()
                                ? file.orElseThrow().endpoints()
                                : Endpoint.parseAll(properties.endpoints().toArray(String[]::new))));
        return file.map(found -> check(
                        "coordinator.connection-file",
                        () -> builder.tls(found.tls()).token(found.token()).sitesFrom(found)))
                .orElse(builder);
    }

    /** @param connectionFile has the trusted CA, unless the settings name another */
    private static Optional<ClientTls> tls(CoordinatorProperties.Tls files, Optional<ConnectionFile> connectionFile) {
        if (files.certificate().isEmpty() != files.key().isEmpty()) {
            throw new SettingException(
                    "Only one of coordinator.tls.certificate and coordinator.tls.key is set.",
                    "Set both, or none if the cluster requires no client certificate.");
        }
        boolean hasFile = !files.ca().isEmpty() || !files.certificate().isEmpty();
        if (!files.enabled() && !hasFile) {
            return Optional.empty();
        }
        ClientTls tls = text(files.ca())
                .map(ca -> ClientTls.trusting(Path.of(ca)))
                .or(() -> connectionFile.map(ConnectionFile::tls))
                .orElseGet(ClientTls::trustingThisJava);
        return Optional.of(
                files.certificate().isEmpty() ? tls : tls.showing(Path.of(files.certificate()), Path.of(files.key())));
    }

    /** Returns the name of the application's pool; empty if none is set. */
    static String pool(CoordinatorProperties properties, Environment environment) {
        return text(properties.pool()).orElseGet(() -> environment.getProperty("spring.application.name", ""));
    }

    /** @param environment contains the port of the web server after it has started */
    static Member member(CoordinatorProperties properties, Environment environment) {
        String pool = pool(properties, environment);
        if (pool.isEmpty()) {
            throw new SettingException(
                    "The pool has no name, because neither coordinator.pool nor spring.application.name is set.",
                    "Set spring.application.name to the same name in all instances of the application.");
        }
        String host = text(environment.getProperty("HOSTNAME", "")).orElseGet(DefaultInstanceId::hostName);
        Optional<String> port = Optional.ofNullable(environment.getProperty("local.server.port"))
                .map(":"::concat);
        String address =
                text(properties.address()).or(() -> port.map(host::concat)).orElse("");
        // Replicas can have the same host name and port. Only a state directory needs an id that stays.
        String place = DefaultInstanceId.placeOf(host, port.orElse(""));
        // A cordon passes to the next process at the same place, which a random port would change.
        boolean hasRandomPort = environment.getProperty("server.port", "").equals("0");
        String drawn = DefaultInstanceId.draw(hasRandomPort ? DefaultInstanceId.placeOf(host, "") : place);
        String instanceId =
                text(properties.instanceId()).orElse(properties.stateDir().isEmpty() ? drawn : place);
        check("coordinator.pool", () -> Member.of(pool, "any"));
        Member member = check("coordinator.instance-id", () -> Member.of(pool, instanceId));
        Member withAddress = check("coordinator.address", () -> member.address(address));
        Member withPriority = check("coordinator.priority", () -> withAddress.priority(properties.priority()));
        Member withSpread = check("coordinator.priority", () -> withPriority.spread(properties.spread()));
        Member withLease = check("coordinator.lease-ttl", () -> withSpread.leaseTtl(properties.leaseTtl()));
        Member withLabels = check("coordinator.labels", () -> withLease.labels(properties.labels()))
                .endsWithProcess(properties.endsWithProcess());
        if (properties.stateDir().isEmpty()) {
            return withLabels;
        }
        if (properties.instanceId().isEmpty() && port.isEmpty()) {
            throw new SettingException(
                    "coordinator.state-dir would have no effect, because the instance id changes with each start.",
                    "Set coordinator.instance-id to an id that stays the same after a restart.");
        }
        return check("coordinator.state-dir", () -> withLabels.stateDirectory(Path.of(properties.stateDir())));
    }

    /** Returns the text of a setting; empty if it isn't set. */
    static Optional<String> text(String setting) {
        return setting.isEmpty() ? Optional.empty() : Optional.of(setting);
    }
}
