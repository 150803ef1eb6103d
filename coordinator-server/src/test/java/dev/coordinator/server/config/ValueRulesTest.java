package dev.coordinator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.config.ValueFormats.FileMode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Range of values of each key: the limits are accepted, and the values just beyond them rejected. */
final class ValueRulesTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "node.id, a",
        "node.data_dir, relative/data",
        "cluster.id, A_b-9",
        "api.listen, '[::1]:7400'",
        "api.listen, localhost:1",
        "api.create_pools, false",
        "api.limits.max_message_bytes, 64KiB",
        "api.limits.max_message_bytes, 16MiB",
        "api.limits.max_connections, 1000000",
        "api.limits.max_calls_per_connection, 1",
        "api.limits.max_instances_per_session, 1",
        "api.limits.max_sessions, 1",
        "api.limits.max_watches, 1",
        "api.limits.watch_backlog, 16",
        "node.site, eu-central-1a",
        "node.witness, true",
        "raft.election_timeout, 200ms",
        "raft.election_timeout, 30s",
        "raft.snapshot_interval, 10s",
        "raft.snapshot_interval, 24h",
        "raft.snapshot_entries, 1000",
        "queue.max_commands, 1000",
        "queue.max_bytes, 16MiB",
        "queue.max_bytes, 1GiB",
        "log.format, json",
        "log.level, debug",
        "log.level, INFO",
        "http.listen, false",
        "http.console, false",
        "http.hosts, 'a.example, b.example,'",
        "shutdown.grace, 0s",
        "shutdown.grace, 5m",
        "insecure, true",
        "insecure, True",
    })
    void validValueIsAccepted(String key, String value) throws Exception {
        assertThat(ConfigurationFile.leastAnd(folder, "").load(key + "=" + value))
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        node.id                              | 'a b'   | must be 1 to 64 characters of [A-Za-z0-9._-], not "a b"
        node.id                              | ''      | must be 1 to 64 characters of [A-Za-z0-9._-], not ""
        node.data_dir                        | ' '     | must be a directory, not ""
        node.data_dir                        | a\u00a0 | must be a directory, not "a\u00a0": it begins or ends with a space or an invisible character
        log.audit_file                       | none    | must be a file, not "none": to have none, remove the key; for a file of that name, write ./none
        node.data_dir                        | $HOME/c | must be a directory, not "$HOME/c": variables are not expanded; write the whole path
        node.data_dir                        | /d/${ID} | must be a directory, not "/d/${ID}": variables are not expanded; write the whole path
        node.data_dir                        | ~ops/c  | must be a directory, not "~ops/c": only ~/ is expanded, to the home directory of this user; write the whole path
        node.data_dir                        | C:\\c   | must be a directory, not "C:\\c": write a local path, such as /var/lib/coordinator
        node.data_dir                        | file:///c | must be a directory, not "file:///c": write a local path, such as /var/lib/coordinator
        cluster.id                           | a.b     | must be 1 to 64 characters of [A-Za-z0-9_-], not "a.b"
        cluster.id                           | REPLACE-ME | is still the placeholder of the example; run `coordinator-server new-cluster-id` once, and set the id that it prints on every node
        api.listen                           | 7400    | must be host:port (IPv6 as "[::1]:7400", in quotes), not "7400": the host is missing
        api.listen                           | localhost | must be host:port (IPv6 as "[::1]:7400", in quotes), not "localhost": the port is missing
        api.listen                           | http://a:1/ | must be host:port (IPv6 as "[::1]:7400", in quotes), not "http://a:1/": remove http:// and everything after the port
        api.listen                           | ::1:7400 | must be host:port (IPv6 as "[::1]:7400", in quotes), not "::1:7400"
        api.listen                           | a:65536 | must be host:port (IPv6 as "[::1]:7400", in quotes), not "a:65536"
        api.listen                           | a:0     | must be host:port (IPv6 as "[::1]:7400", in quotes), not "a:0"
        api.listen                           | 300.0.0.1:1 | must be host:port (IPv6 as "[::1]:7400", in quotes), not "300.0.0.1:1"
        api.create_pools                     | yes     | must be true or false, not "yes"
        api.limits.max_message_bytes         | 63KiB   | must be from 64KiB to 16MiB, not 63KiB
        api.limits.max_message_bytes         | 17MiB   | must be from 64KiB to 16MiB, not 17MiB
        api.limits.max_message_bytes         | 1mb     | must be a size such as 64KiB or 8MiB, not "1mb"
        api.limits.max_connections           | 0       | must be from 1 to 1000000, not 0
        api.limits.max_connections           | -1      | must be from 1 to 1000000, not -1
        api.limits.max_connections           | 1e3     | must be a whole number from 1 to 1000000, not "1e3"
        api.limits.max_calls_per_connection  | 1000001 | must be from 1 to 1000000, not 1000001
        api.limits.max_instances_per_session | 0       | must be from 1 to 1000000, not 0
        api.limits.max_sessions              | 0       | must be from 1 to 1000000, not 0
        api.limits.max_watches               | 0       | must be from 1 to 1000000, not 0
        api.limits.watch_backlog             | 15      | must be from 16 to 1000000, not 15
        raft.listen                          | nowhere | must be host:port (IPv6 as "[::1]:7400", in quotes), not "nowhere"
        node.site                            | a/b     | must be 1 to 63 characters of [A-Za-z0-9._-], not "a/b"
        raft.election_timeout                | 199ms   | must be from 200ms to 30s, not 199ms
        raft.election_timeout                | 31s     | must be from 200ms to 30s, not 31s
        raft.election_timeout                | fast    | must be a duration such as 500ms, 30s, 2m or 1h, not "fast"
        raft.snapshot_interval               | 9s      | must be from 10s to 24h, not 9s
        raft.snapshot_entries                | 10000001 | must be from 1000 to 10000000, not 10000001
        queue.max_commands                   | 999     | must be from 1000 to 10000000, not 999
        queue.max_bytes                      | 2GiB    | must be from 16MiB to 1GiB, not 2GiB
        log.format                           | xml     | must be text or json, not "xml"
        shutdown.grace                       | 6m      | must be from 0s to 5m, not 6m
        insecure                             | on      | must be true or false, not "on"
        """)
    void invalidValueIsRejected(String key, String value, String what) throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors(key + "=" + value))
                .containsExactly("--set: " + key + ": " + what);
    }

    @ParameterizedTest
    @CsvSource({"660, 660", "0660, 660", "0o660, 660", "666, 666", "0602, 602"})
    void modeIsOctal(String written, String mode) {
        assertThat(FileMode.parse(written).map(FileMode::write)).hasValue(mode);
    }

    /** Decimal values that YAML 1.1 makes of 0600, 0640, 0644, 0660, 0666, 0770 and 0777. */
    @ParameterizedTest
    @CsvSource({"384, 0600", "416, 0640", "420, 0644", "432, 0660", "438, 0666", "504, 0770", "511, 0777"})
    void decimalModeIsRejectedWithTheIntendedOne(String written, String meant) throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("api.unix.path=/s", "api.unix.mode=" + written))
                .containsExactly("--set: api.unix.mode: must be three octal digits such as 660, not \"" + written
                        + "\": this is " + meant + " converted to decimal, as some YAML tools do; write \"" + meant
                        + "\" in quotes");
    }

    @Test
    void modeWithPermissionsForOthersButNotTheGroupIsRejected() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("api.unix.path=/s", "api.unix.mode=602"))
                .singleElement()
                .asString()
                .endsWith("if this is intended, write 0602");
    }

    @Test
    void homeDirectoryIsExpanded() throws Exception {
        Path read = ConfigurationFile.leastAnd(folder, "")
                .load("node.data_dir=~/coordinator")
                .node()
                .dataDir();

        assertThat(read).isAbsolute().hasFileName("coordinator");
        assertThat(read.toString()).doesNotContain("~");
    }

    @Test
    void idHasAtMost64Characters() throws Exception {
        ConfigurationFile file = ConfigurationFile.leastAnd(folder, "");

        assertThat(file.load("cluster.id=" + "x".repeat(64)).cluster().id()).hasSize(64);
        assertThat(file.errors("cluster.id=" + "x".repeat(65))).hasSize(1);
    }

    @Test
    void longValuesAreTruncatedAndControlCharactersEscapedInErrors() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("log.level=a\n" + "b".repeat(100)))
                .containsExactly("--set: log.level: must be debug or info or warn, not \"a?" + "b".repeat(78) + "…\"");
    }

    @Test
    void numberAboveTheIntRangeIsReportedAsWritten() throws IOException {
        assertThat(ConfigurationFile.leastAnd(folder, "").errors("queue.max_commands=9999999999"))
                .containsExactly("--set: queue.max_commands: must be a whole number from 1000 to 10000000,"
                        + " not \"9999999999\"");
    }
}
