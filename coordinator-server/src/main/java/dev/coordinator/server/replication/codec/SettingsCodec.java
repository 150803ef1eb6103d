package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Settings;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.SettingsOverrides;
import dev.coordinator.lease.StatedLease;
import java.util.Optional;
import java.util.OptionalInt;

/** Settings of a pool ↔ protobuf messages: either the explicitly set ones, or all in force. */
final class SettingsCodec {

    private SettingsCodec() {}

    static Settings encode(SettingsOverrides change) {
        Settings.Builder out = Settings.newBuilder();
        change.checkInIntervalMillis().ifPresent(out::setCheckInIntervalMs);
        change.leaseTtlMillis().ifPresent(out::setLeaseTtlMs);
        change.safetyMarginMillis().ifPresent(out::setSafetyMarginMs);
        change.retentionMillis().ifPresent(out::setRetentionMs);
        change.flapWindowMillis().ifPresent(out::setFlapWindowMs);
        change.minCandidates().ifPresent(out::setMinCandidates);
        change.bootstrapWaitMillis().ifPresent(out::setBootstrapWaitMs);
        change.drainTimeoutMillis().ifPresent(out::setDrainTimeoutMs);
        change.failback().ifPresent(out::setFailback);
        change.holdDownMillis().ifPresent(out::setHoldDownMs);
        return out.build();
    }

    static SettingsOverrides decode(Settings in) {
        return new SettingsOverrides(
                CodecSupport.optional(in.hasCheckInIntervalMs(), in.getCheckInIntervalMs()),
                CodecSupport.optional(in.hasLeaseTtlMs(), in.getLeaseTtlMs()),
                CodecSupport.optional(in.hasSafetyMarginMs(), in.getSafetyMarginMs()),
                CodecSupport.optional(in.hasRetentionMs(), in.getRetentionMs()),
                CodecSupport.optional(in.hasFlapWindowMs(), in.getFlapWindowMs()),
                in.hasMinCandidates() ? OptionalInt.of(in.getMinCandidates()) : OptionalInt.empty(),
                CodecSupport.optional(in.hasBootstrapWaitMs(), in.getBootstrapWaitMs()),
                CodecSupport.optional(in.hasDrainTimeoutMs(), in.getDrainTimeoutMs()),
                in.hasFailback() ? Optional.of(in.getFailback()) : Optional.empty(),
                CodecSupport.optional(in.hasHoldDownMs(), in.getHoldDownMs()));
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
        return Settings.newBuilder()
                .setCheckInIntervalMs(settings.checkInIntervalMillis())
                .setLeaseTtlMs(settings.leaseTtlMillis())
                .setSafetyMarginMs(settings.safetyMarginMillis())
                .setRetentionMs(settings.retentionMillis())
                .setFlapWindowMs(settings.flapWindowMillis())
                .setMinCandidates(settings.minCandidates())
                .setBootstrapWaitMs(settings.bootstrapWaitMillis())
                .setDrainTimeoutMs(settings.drainTimeoutMillis())
                .setFailback(settings.failback())
                .setHoldDownMs(settings.holdDownMillis())
                .build();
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
