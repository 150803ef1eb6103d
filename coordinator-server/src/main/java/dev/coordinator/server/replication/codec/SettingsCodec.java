package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Settings;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.StatedLease;

/** Settings of a pool ↔ protobuf messages: either the explicitly set ones, or all in force. */
final class SettingsCodec {

    private SettingsCodec() {}

    static Settings encode(SettingsOverrides change) {
        return SettingsFields.write(change, Settings.newBuilder()).build();
    }

    static SettingsOverrides decode(Settings in) {
        return SettingsFields.read(in);
    }

    static dev.coordinator.journal.v1.StatedLease encode(StatedLease lease) {
        return dev.coordinator.journal.v1.StatedLease.newBuilder()
                .setTtlMs(lease.ttlMillis())
                .setNodeDefault(lease.isNodeDefault())
                .setKeptUntilMs(lease.keptUntil().millis())
                .build();
    }

    static StatedLease decode(dev.coordinator.journal.v1.StatedLease in) {
        return new StatedLease(in.getTtlMs(), in.getNodeDefault(), new ClusterTime(in.getKeptUntilMs()));
    }

    static Settings encodeAll(PoolSettings settings) {
        return SettingsFields.write(settings, Settings.newBuilder()).build();
    }

    /**
     * Decodes what {@link #encodeAll} returned. Missing settings are an error, because their defaults may not be what
     * was in force.
     */
    static PoolSettings decodeAll(Settings in) {
        if (!Settings.getDescriptor().getFields().stream().allMatch(in::hasField)) {
            throw new DecodingException("incomplete settings");
        }
        return decode(in).effective();
    }
}
