package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.ChangePolicy;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.journal.v1.StoredSitePreference;
import dev.coordinator.journal.v1.StoredTtlCap;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.SitePreference;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.lease.TtlCap;
import java.util.Optional;

/** The policy of the cluster and its changes ↔ protobuf messages. */
final class PolicyCodec {

    private PolicyCodec() {}

    static ChangePolicy encode(Command.ChangePolicy command) {
        ChangePolicy.Builder out = ChangePolicy.newBuilder();
        OperatorActionCodec.encode(command.requester(), out::setActor);
        switch (command.change()) {
            case PolicyChange.PreferSite prefer ->
                out.setPreferSite(ChangePolicy.PreferSite.newBuilder()
                        .setPrefix(prefer.prefix())
                        .setSite(prefer.site()));
            case PolicyChange.ClearSitePreferences clear -> out.setClearSitePrefix(clear.prefix());
            case PolicyChange.CapTtl cap -> out.setCapTtlMs(cap.millis());
            case PolicyChange.AssumePredecessor _ -> out.setAssumePredecessor(true);
            case PolicyChange.CountFromClock _ -> out.setAssumePredecessor(false);
            case PolicyChange.ConfirmTtlCap confirm -> out.setConfirmTtlCapMs(confirm.millis());
            case PolicyChange.SetStateBudget budget -> out.setStateBudgetBytes(budget.bytes());
        }
        return out.build();
    }

    static Command.ChangePolicy decode(ChangePolicy in) {
        PolicyChange change = switch (in.getChangeCase()) {
            case PREFER_SITE ->
                new PolicyChange.PreferSite(
                        in.getPreferSite().getPrefix(), in.getPreferSite().getSite());
            case CLEAR_SITE_PREFIX -> new PolicyChange.ClearSitePreferences(in.getClearSitePrefix());
            case CAP_TTL_MS -> new PolicyChange.CapTtl(in.getCapTtlMs());
            case CONFIRM_TTL_CAP_MS -> new PolicyChange.ConfirmTtlCap(in.getConfirmTtlCapMs());
            case STATE_BUDGET_BYTES -> new PolicyChange.SetStateBudget(in.getStateBudgetBytes());
            case ASSUME_PREDECESSOR ->
                in.getAssumePredecessor() ? new PolicyChange.AssumePredecessor() : new PolicyChange.CountFromClock();
            case CHANGE_NOT_SET -> throw new DecodingException("a change of policy that this release does not know");
        };
        return new Command.ChangePolicy(change, OperatorActionCodec.decode(in.getActor()));
    }

    /** Adds nothing for a cluster without a policy, so that earlier releases can read its snapshots. */
    static void encode(ClusterPolicy policy, ImageHeader.Builder header) {
        for (SitePreference preference : policy.sitePreferences()) {
            StoredSitePreference.Builder out = StoredSitePreference.newBuilder()
                    .setPrefix(preference.prefix())
                    .setSite(preference.site())
                    .setSinceWallMs(preference.sinceWallMillis());
            OperatorActionCodec.encode(preference.requester(), out::setActor);
            header.addSitePreferences(out);
        }
        header.setStateBudgetBytes(policy.stateBudget().bytes())
                .setStateExcessBytes(policy.stateBudget().excessBytes());
        header.setOriginWallMs(policy.originWallMillis());
        policy.predecessorEnd().ifPresent(end -> header.setPredecessorEndMs(end.millis()));
        TtlCap cap = policy.ttlCap();
        if (!cap.equals(TtlCap.NONE)) {
            header.setTtlCap(StoredTtlCap.newBuilder()
                    .setTtlMs(cap.millis())
                    .setConfirmedMs(cap.confirmedMillis())
                    .setEarlierLeasesEndMs(cap.earlierLeasesEnd().millis()));
        }
    }

    static ClusterPolicy decode(ImageHeader header) {
        return new ClusterPolicy(
                CodecSupport.decodeList(
                        header.getSitePreferencesList(),
                        in -> new SitePreference(
                                in.getPrefix(),
                                in.getSite(),
                                OperatorActionCodec.decode(in.getActor()),
                                in.getSinceWallMs())),
                header.hasTtlCap() ? ttlCap(header.getTtlCap()) : TtlCap.NONE,
                new StateBudget(header.getStateBudgetBytes(), header.getStateExcessBytes()),
                header.getOriginWallMs(),
                header.hasPredecessorEndMs()
                        ? Optional.of(new ClusterTime(header.getPredecessorEndMs()))
                        : Optional.empty());
    }

    private static TtlCap ttlCap(StoredTtlCap in) {
        return new TtlCap(in.getTtlMs(), in.getConfirmedMs(), new ClusterTime(in.getEarlierLeasesEndMs()));
    }
}
