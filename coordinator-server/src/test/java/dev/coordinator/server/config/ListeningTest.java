package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.NodeConfiguration.UnixSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listen addresses of a node, and protection against exposing it without TLS by mistake. */
final class ListeningTest {

    private static final String API_EXPOSED = exposed("api.tls.certificate and api.tls.key");
    private static final String RAFT_EXPOSED = exposed("raft.tls.certificate, raft.tls.key and raft.tls.ca");
    private static final String TLS = """
        api:
          listen: 10.0.0.1:7400
          tls: {certificate: n.crt, key: n.key, client_ca: ca.crt, client_auth: required}
        raft:
          listen: 10.0.0.1:7401
          tls: {certificate: n.crt, key: n.key, ca: ca.crt}
        """;

    @TempDir
    Path folder;

    @Test
    void nodeListensOnItsOwnAddressesByDefault() throws Exception {
        NodeConfiguration read = file("").load();

        assertThat(read.api().listen()).isEqualTo(read.self().api());
        assertThat(read.raft().listen()).isEqualTo(read.self().raft());
    }

    @Test
    void listeningForOtherMachinesWithoutTlsNeedsAnExplicitSetting() throws Exception {
        ConfigurationFile file = file("api:\n  listen: 0.0.0.0:7400\nraft:\n  listen: 0.0.0.0:7401\n");

        assertThat(file.errors())
                .containsExactly(
                        "coordinator.yaml:10:11: api.listen: 0.0.0.0:7400" + API_EXPOSED,
                        "coordinator.yaml:12:11: raft.listen: 0.0.0.0:7401" + RAFT_EXPOSED);
        assertThat(file.load("insecure=true").insecure()).isTrue();
    }

    @Test
    void exposedAddressIsReportedAtItsPosition() throws IOException {
        assertThat(file("").errors("node.id=b", "api.listen=127.0.0.1:1", "raft.listen=example.org:1"))
                .containsExactly("--set: raft.listen: example.org:1" + RAFT_EXPOSED);
        assertThat(ConfigurationFile.of(folder, ConfigurationFile.MIN.replace("127.0.0.1:7400", "10.0.0.1:7400"))
                        .errors())
                .containsExactly("coordinator.yaml:7:44: api.listen: 10.0.0.1:7400" + API_EXPOSED);
    }

    @Test
    void addressesOfOtherNodesMayBeRemote() throws Exception {
        assertThat(ConfigurationFile.of(folder, ConfigurationFile.MIN.replace("127.0.0.1:7410", "10.0.0.2:7410"))
                        .load())
                .isNotNull();
    }

    @Test
    void listenersMustHaveDifferentAddresses() throws IOException {
        assertThat(file("").errors("raft.listen=127.0.0.1:7400"))
                .containsExactly("--set: raft.listen: must differ from api.listen, which is also 127.0.0.1:7400");
    }

    @Test
    void withTlsANodeMayListenOnAnyAddress() throws Exception {
        NodeConfiguration read = file(TLS).load();

        assertThat(read.insecure()).isFalse();
        assertThat(read.api().tls().certificate()).contains(Path.of("n.crt"));
        assertThat(read.raft().tls().ca()).contains(Path.of("ca.crt"));
    }

    @Test
    void tlsAloneDoesNotExposeANode() throws Exception {
        ConfigurationFile withoutAccessControl = file(TLS.replace(", client_ca: ca.crt, client_auth: required", ""));

        assertThat(withoutAccessControl.errors())
                .singleElement()
                .asString()
                .startsWith("coordinator.yaml:10:11: api.listen: 10.0.0.1:7400 is reachable from other machines, and")
                .contains("callers are not authenticated, so anyone who can connect controls this node;"
                        + " set api.access, or ");
        assertThat(withoutAccessControl.errors("http.listen=10.0.0.1:7402")).hasSize(2);
        assertThat(withoutAccessControl.errors("api.tls.client_ca=ca.crt", "api.tls.client_auth=optional"))
                .hasSize(1);
        assertThat(withoutAccessControl.load("api.access=access.yaml").api().access())
                .isPresent();
        assertThat(withoutAccessControl.load("insecure=true").insecure()).isTrue();
    }

    @Test
    void tlsOfTheApiDoesNotCoverTheRaftPort() throws IOException {
        assertThat(file(TLS.replace("tls: {certificate: n.crt, key: n.key, ca: ca.crt}", ""))
                        .errors())
                .containsExactly("coordinator.yaml:13:11: raft.listen: 10.0.0.1:7401" + RAFT_EXPOSED);
    }

    @Test
    void tlsSettingsAreRequiredTogether() throws IOException {
        assertThat(file("api: {tls: {certificate: n.crt}}\nraft: {tls: {ca: ca.crt}}\n")
                        .errors())
                .containsExactly(
                        "coordinator.yaml:9:26: api.tls.certificate: n.crt has no effect without api.tls.key; set that"
                                + " too",
                        "coordinator.yaml:10:18: raft.tls.ca: ca.crt has no effect without raft.tls.certificate; set"
                                + " that too");
        assertThat(file("api: {tls: {certificate: n.crt, key: n.key, client_auth: required}}\n")
                        .errors())
                .containsExactly("coordinator.yaml:9:58: api.tls.client_auth: required has no effect without"
                        + " api.tls.client_ca; set that too");
        assertThat(file("api: {tls: {certificate: n.crt, key: n.key, client_ca: ca.crt}}\n")
                        .errors())
                .containsExactly("coordinator.yaml:9:56: api.tls.client_ca: has no effect while api.tls.client_auth is"
                        + " none; set that to optional or required, or remove this key");
    }

    @Test
    void httpListensOnlyWhereConfigured() throws Exception {
        assertThat(file("").load().http().listen()).isEmpty();
        assertThat(file("").load("http.listen=off").http().listen()).isEmpty();
        assertThat(file("").load("http.listen=127.0.0.1:7402").http().listen())
                .contains(new HostPort("127.0.0.1", 7402));
    }

    @Test
    void exposedHttpAddressIsRejectedToo() throws IOException {
        assertThat(file("").errors("http.listen=10.0.0.1:7402"))
                .containsExactly("--set: http.listen: 10.0.0.1:7402" + API_EXPOSED);
        assertThat(file("").errors("http.listen=127.0.0.1:7400"))
                .containsExactly("--set: http.listen: must differ from api.listen, which is also 127.0.0.1:7400");
        assertThat(file("").errors("http.listen=127.0.0.1:7401"))
                .containsExactly("--set: http.listen: must differ from raft.listen, which is also 127.0.0.1:7401");
        assertThat(file("").errors("http.listen=on"))
                .containsExactly("--set: http.listen: must be host:port (IPv6 as \"[::1]:7400\", in quotes), or"
                        + " off, not \"on\"");
    }

    @Test
    void unixSocketHasAPathAndPermissions() throws Exception {
        UnixSocket none = file("").load().api().unix();
        UnixSocket socket = file("http:\n  unix: {path: /run/h.sock, mode: 0666}\n")
                .load("api.unix.path=/run/a.sock")
                .http()
                .unix();

        assertThat(none.path()).isEmpty();
        assertThat(none.mode()).isEqualTo(PosixFilePermissions.fromString("rw-rw----"));
        assertThat(socket.path()).contains(Path.of("/run/h.sock"));
        assertThat(socket.mode()).isEqualTo(PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    @Test
    void invalidUnixSocketsAreReported() throws IOException {
        assertThat(file("").errors("api.unix.mode=660"))
                .containsExactly("--set: api.unix.mode: has no effect without api.unix.path;"
                        + " set that too, or remove this key");
        assertThat(file("").errors("api.unix.path=/run/a.sock", "api.unix.mode=8"))
                .containsExactly("--set: api.unix.mode: must be three octal digits such as 660, not \"8\"");
        assertThat(file("").errors("api.unix.path=/run/a.sock", "http.unix.path=/run/./a.sock"))
                .containsExactly("--set: http.unix.path: must differ from api.unix.path, which is also /run/a.sock");
    }

    private static String exposed(String keys) {
        return " is reachable from other machines without TLS, so anyone who can connect controls this node; set "
                + keys
                + " (`coordctl certs` creates the files), or listen on a loopback address, or set `insecure: true`"
                + " if the network itself is protected";
    }

    private ConfigurationFile file(String more) throws IOException {
        return ConfigurationFile.leastAnd(folder, more);
    }
}
