package dev.coordinator.server.fuzz;

import dev.coordinator.gateway.http.HttpTarget;
import dev.coordinator.gateway.http.JsonTarget;
import dev.coordinator.server.api.GrpcTarget;
import dev.coordinator.server.api.backup.BackupTarget;
import dev.coordinator.server.api.operation.RequestsTarget;
import dev.coordinator.server.api.query.CursorsTarget;
import dev.coordinator.server.auth.AccessFileTarget;
import dev.coordinator.server.auth.KeysTarget;
import dev.coordinator.server.auth.TokensTarget;
import dev.coordinator.server.config.ConfigurationTarget;
import dev.coordinator.server.dns.DnsTarget;
import dev.coordinator.server.raft.IdentityTarget;
import dev.coordinator.server.raft.transport.FramesTarget;
import dev.coordinator.server.replication.codec.LogEntryTarget;
import dev.coordinator.server.replication.codec.PeerMessageTarget;
import dev.coordinator.server.replication.codec.SnapshotTarget;
import dev.coordinator.server.revision.RevisionsTarget;
import dev.coordinator.server.signing.FencingKeysTarget;
import dev.coordinator.server.signing.FencingTokensTarget;
import dev.coordinator.server.signing.SigningKeysTarget;
import dev.coordinator.server.tls.PemTarget;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Targets by name; the name is also that of the folder with their inputs. */
final class FuzzTargets {

    static final SortedMap<String, Supplier<FuzzTarget>> ALL = new TreeMap<>(Map.ofEntries(
            Map.entry("access-file", AccessFileTarget::new),
            Map.entry("backup", BackupTarget::new),
            Map.entry("configuration", ConfigurationTarget::new),
            Map.entry("cursors", CursorsTarget::new),
            Map.entry("dns", DnsTarget::new),
            Map.entry("entries", LogEntryTarget::new),
            Map.entry("fencing-keys", FencingKeysTarget::new),
            Map.entry("fencing-tokens", FencingTokensTarget::new),
            Map.entry("grpc", GrpcTarget::new),
            Map.entry("http", HttpTarget::new),
            Map.entry("identity", IdentityTarget::new),
            Map.entry("json", JsonTarget::new),
            Map.entry("keys", KeysTarget::new),
            Map.entry("peer-messages", PeerMessageTarget::new),
            Map.entry("pem", PemTarget::new),
            Map.entry("raft-port", FramesTarget::new),
            Map.entry("requests", RequestsTarget::new),
            Map.entry("revisions", RevisionsTarget::new),
            Map.entry("signing-keys", SigningKeysTarget::new),
            Map.entry("snapshot", SnapshotTarget::new),
            Map.entry("tokens", TokensTarget::new)));

    private FuzzTargets() {}

    static FuzzTarget named(String name) {
        Supplier<FuzzTarget> target = ALL.get(name);
        if (target == null) {
            throw new IllegalArgumentException("there is no target " + name + "; there are " + ALL.keySet());
        }
        return target.get();
    }
}
