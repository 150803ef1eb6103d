package dev.coordinator.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the starter, with the prefix {@code coordinator}. With an unknown property, the application fails to
 * start.
 *
 * @param enabled Whether to join the pool. If false, this instance always acts as primary: for local development only.
 * @param endpoints Nodes of the cluster, such as n1:7400,n2:7400,n3:7400. Required without a connection file.
 * @param pool Pool whose instances share one primary. Default: spring.application.name.
 * @param instanceId Id of this instance. Default: host, port of the web server, and a random part, which
 *     a state directory leaves out.
 * @param address Where other programs reach this instance. Default: host and port of the web server.
 * @param priority Instances with a higher priority are preferred as primary, -1000000 to 1000000.
 * @param labels Labels that other programs see, at most 16.
 * @param attemptTimeout How long to wait for a response before trying another node, 100 ms to 1 h.
 * @param tokenFile File with the token that authenticates this client.
 * @param tls Encryption of the connection.
 * @param leaseTtl Lease TTL that the application asks for in its pools, 1 s to 3 h. An operator's settings take
 *     precedence.
 * @param spread Whether each pool prefers a different instance, so that one host doesn't get all primaries. A higher
 *     priority still wins, and must be from -999 to 999.
 * @param endsWithProcess Whether the agent ends the lease when this process has exited. Needs the agent's socket as the
 *     endpoint. Not for applications whose child processes do the work.
 * @param stateDir Local directory that lets a restarted process end the lease of its dead predecessor. Needs an
 *     instance id that stays the same.
 * @param connectionFile Connection file of coordctl setup, with the endpoints, the CA and a token. The settings
 *     endpoints, tls and token-file replace its parts.
 */
@ConfigurationProperties(prefix = "coordinator", ignoreUnknownFields = false)
public record CoordinatorProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> endpoints,
        @DefaultValue("") String pool,
        @DefaultValue("") String instanceId,
        @DefaultValue("") String address,
        @DefaultValue("0") int priority,
        @DefaultValue Map<String, String> labels,
        @DefaultValue("5s") Duration attemptTimeout,
        @DefaultValue("") String tokenFile,
        @DefaultValue Tls tls,
        @DefaultValue("0s") Duration leaseTtl,
        @DefaultValue("false") boolean spread,
        @DefaultValue("false") boolean endsWithProcess,
        @DefaultValue("") String stateDir,
        @DefaultValue("") String connectionFile) {

    /**
     * Files in PEM format, read again for each new connection.
     *
     * @param enabled Whether to use TLS. Any of the files also enables it.
     * @param ca Certificates of the trusted CAs. Default: those that this Java installation trusts.
     * @param certificate Client certificate, if the cluster requires one.
     * @param key Key of the client certificate, in PEM and not encrypted.
     */
    public record Tls(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("") String ca,
            @DefaultValue("") String certificate,
            @DefaultValue("") String key) {}
}
