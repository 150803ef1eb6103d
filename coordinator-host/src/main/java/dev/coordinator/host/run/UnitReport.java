package dev.coordinator.host.run;

import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Member;
import dev.coordinator.command.CommandContext;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkKind;

/** What an instance reports because it runs in a unit of {@code deploy/systemd}. */
public final class UnitReport {

    /** {@code install} sets it for a program, whose unit can also be set up by hand. */
    public static final String INSTALLED_VARIABLE = "COORDCTL_INSTALLED";

    /** The label by which a drain and the console find a host. */
    private static final String HOST_LABEL = "host";

    /** With more, it would displace the label of the site. A node then shows the id of an installed instance as its host. */
    private static final int MAX_LABELS_BESIDE_HOST = 14;

    /** The unit of a group exists only by {@code install}, which has put its connection file here in every release. */
    private static final String FOLDER_OF_GROUPS = "/etc/coordinator/service/";

    /** The unit of a crontab can also be set up by hand, but only {@code install} puts a connection file here. */
    private static final String FOLDER_OF_CRONTABS = "/etc/coordinator/cron/";

    private UnitReport() {}

    public static Member withHostLabel(Member member) {
        return member.labels().size() > MAX_LABELS_BESIDE_HOST
                        || member.labels().containsKey(HOST_LABEL)
                ? member
                : member.label(HOST_LABEL, member.instanceId());
    }

    /** Begins the report of any coordctl that supervises work, also outside a unit. */
    public static HostReport.Builder of(WorkKind kind, CommandContext context) {
        return HostReport.newBuilder()
                .setKind(kind)
                .setInstalled(FailedUnit.isShippedUnit(context) && isInstalled(context));
    }

    static boolean isInstalled(CommandContext context) {
        String connection = context.environmentVariable(ConnectionFile.VARIABLE);
        return !context.environmentVariable(INSTALLED_VARIABLE).isEmpty()
                || connection.startsWith(FOLDER_OF_GROUPS)
                || connection.startsWith(FOLDER_OF_CRONTABS);
    }
}
