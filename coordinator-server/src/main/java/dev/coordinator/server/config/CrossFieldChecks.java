package dev.coordinator.server.config;

import static dev.coordinator.server.config.ConfigKeys.API_ACCESS;
import static dev.coordinator.server.config.ConfigKeys.API_LISTEN;
import static dev.coordinator.server.config.ConfigKeys.API_TLS_CERTIFICATE;
import static dev.coordinator.server.config.ConfigKeys.API_TLS_CLIENT_AUTH;
import static dev.coordinator.server.config.ConfigKeys.API_TLS_CLIENT_CA;
import static dev.coordinator.server.config.ConfigKeys.API_TLS_KEY;
import static dev.coordinator.server.config.ConfigKeys.API_UNIX_MODE;
import static dev.coordinator.server.config.ConfigKeys.API_UNIX_PATH;
import static dev.coordinator.server.config.ConfigKeys.HTTP_LISTEN;
import static dev.coordinator.server.config.ConfigKeys.HTTP_UNIX_MODE;
import static dev.coordinator.server.config.ConfigKeys.HTTP_UNIX_PATH;
import static dev.coordinator.server.config.ConfigKeys.INSECURE;
import static dev.coordinator.server.config.ConfigKeys.NODES;
import static dev.coordinator.server.config.ConfigKeys.NODE_ID;
import static dev.coordinator.server.config.ConfigKeys.RAFT_LISTEN;
import static dev.coordinator.server.config.ConfigKeys.RAFT_TLS_CA;
import static dev.coordinator.server.config.ConfigKeys.RAFT_TLS_CERTIFICATE;
import static dev.coordinator.server.config.ConfigKeys.RAFT_TLS_KEY;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigKeys.ConfigKey;
import dev.coordinator.server.config.NodeConfiguration.ClientAuth;
import dev.coordinator.server.config.NodeListFormat.NodeList;
import java.nio.file.Path;
import java.util.Optional;

/** Checks between the values of different keys. An invalid value is already reported, and is skipped here. */
record CrossFieldChecks(ResolvedSettings settings, ConfigErrors errors) {

    void run() {
        settings.find(NODE_ID).ifPresent(id -> settings.find(NODES).ifPresent(nodes -> requireListed(id, nodes)));
        checkListeners();
        requirePath(API_UNIX_MODE, API_UNIX_PATH);
        requirePath(HTTP_UNIX_MODE, HTTP_UNIX_PATH);
        settings.find(API_TLS_CLIENT_AUTH).ifPresent(this::checkApiTls);
        checkRaftTls();
    }

    private void requireListed(String id, NodeList nodes) {
        if (nodes.find(id).isEmpty()) {
            errors.add(NODE_ID.name(), "must be one of cluster.nodes (" + nodes.ids() + "), not " + QuotedText.of(id));
        }
    }

    private void checkListeners() {
        Optional<HostPort> api = settings.find(API_LISTEN);
        Optional<HostPort> http = settings.find(HTTP_LISTEN).flatMap(listen -> listen);
        Optional<HostPort> raft = settings.find(RAFT_LISTEN);
        api.filter(this::needsProtection).ifPresent(listen -> requireProtectedApi(API_LISTEN, listen));
        http.filter(this::needsProtection).ifPresent(listen -> requireProtectedApi(HTTP_LISTEN, listen));
        if (raft.filter(this::needsProtection).isPresent() && !settings.isSet(RAFT_TLS_CERTIFICATE)) {
            reportPlaintext(RAFT_LISTEN, raft.orElseThrow(), "raft.tls.certificate, raft.tls.key and raft.tls.ca");
        }
        requireDifferent(HTTP_LISTEN, http, RAFT_LISTEN, raft);
        requireDifferent(HTTP_LISTEN, http, API_LISTEN, api);
        requireDifferent(HTTP_UNIX_PATH, normalized(HTTP_UNIX_PATH), API_UNIX_PATH, normalized(API_UNIX_PATH));
        requireDifferent(RAFT_LISTEN, raft, API_LISTEN, api);
    }

    private boolean needsProtection(HostPort listen) {
        return !listen.isLoopback() && settings.find(INSECURE).equals(Optional.of(false));
    }

    private void requireProtectedApi(ConfigKey<?> key, HostPort listen) {
        boolean admitsAnonymous = !settings.isSet(API_ACCESS)
                && settings.find(API_TLS_CLIENT_AUTH).orElse(ClientAuth.REQUIRED) != ClientAuth.REQUIRED;
        if (!settings.isSet(API_TLS_CERTIFICATE)) {
            reportPlaintext(key, listen, "api.tls.certificate and api.tls.key");
        } else if (admitsAnonymous) {
            errors.add(
                    key.name(),
                    listen + " is reachable from other machines, and callers are not authenticated, so"
                            + " anyone who can connect controls this node; set api.access, or api.tls.client_ca and"
                            + " `client_auth: required`, or listen on a loopback address, or set `insecure: true` if the"
                            + " network itself is protected");
        }
    }

    private void reportPlaintext(ConfigKey<?> key, HostPort listen, String tlsKeys) {
        errors.add(
                key.name(),
                listen + " is reachable from other machines without TLS, so anyone who can connect"
                        + " controls this node; set " + tlsKeys
                        + " (`coordctl certs` creates the files), or listen on a"
                        + " loopback address, or set `insecure: true` if the network itself is protected");
    }

    private Optional<Path> normalized(ConfigKey<Path> key) {
        return settings.find(key).map(path -> path.toAbsolutePath().normalize());
    }

    private <T> void requireDifferent(ConfigKey<?> key, Optional<T> value, ConfigKey<?> other, Optional<T> used) {
        if (value.isPresent() && value.equals(used)) {
            errors.add(key.name(), "must differ from " + other.name() + ", which is also " + value.get());
        }
    }

    private void requirePath(ConfigKey<?> mode, ConfigKey<?> path) {
        if (settings.isSet(mode) && !settings.isSet(path)) {
            errors.add(mode.name(), "has no effect without " + path.name() + "; set that too, or remove this key");
        }
    }

    /** The content of the files is checked when they are read. */
    private void checkApiTls(ClientAuth clientAuth) {
        requireWith(API_TLS_CERTIFICATE, API_TLS_KEY);
        requireWith(API_TLS_KEY, API_TLS_CERTIFICATE);
        if (clientAuth != ClientAuth.NONE) {
            requireWith(API_TLS_CLIENT_AUTH, API_TLS_CLIENT_CA);
            if (!settings.isSet(API_TLS_KEY)) {
                requireWith(API_TLS_CLIENT_AUTH, API_TLS_CERTIFICATE);
            }
        } else if (settings.find(API_TLS_CLIENT_CA).isPresent()) {
            errors.add(
                    API_TLS_CLIENT_CA.name(),
                    "has no effect while api.tls.client_auth is none; set that to optional or required, or remove"
                            + " this key");
        }
    }

    private void checkRaftTls() {
        requireWith(RAFT_TLS_CERTIFICATE, RAFT_TLS_KEY);
        requireWith(RAFT_TLS_CERTIFICATE, RAFT_TLS_CA);
        requireWith(settings.isSet(RAFT_TLS_KEY) ? RAFT_TLS_KEY : RAFT_TLS_CA, RAFT_TLS_CERTIFICATE);
    }

    /** If {@code key} has a value, {@code needed} must be set too. */
    private <T> void requireWith(ConfigKey<T> key, ConfigKey<?> needed) {
        Optional<String> value = settings.find(key).map(key.valueFormat()::write);
        if (value.isPresent() && !settings.isSet(needed)) {
            errors.add(key.name(), value.get() + " has no effect without " + needed.name() + "; set that too");
        }
    }
}
