package dev.coordinator.host.run;

import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Member;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.Risk;
import dev.coordinator.common.work.GroupLabels;
import java.util.List;
import java.util.stream.Collectors;

/** Labels that an instance gets in a unit of {@code deploy/systemd}. */
public final class UnitLabels {

    /** {@code install} sets it for a program, whose unit can also be set up by hand. */
    public static final String INSTALLED_VARIABLE = "COORDCTL_INSTALLED";

    /** With more labels of the user, these could displace those of the site, a group or a job. */
    private static final int MAX_LABELS_BESIDE_HOST = 10;

    private static final int MAX_LABELS_BESIDE_INSTALLED = 7;

    /** The unit of a group exists only by {@code install}, which has put its connection file here in every release. */
    private static final String FOLDER_OF_GROUPS = "/etc/coordinator/service/";

    /** The unit of a crontab can also be set up by hand, but only {@code install} puts a connection file here. */
    private static final String FOLDER_OF_CRONTABS = "/etc/coordinator/cron/";

    private UnitLabels() {}

    public static Member addTo(Member given, CommandContext context) {
        int labels = given.labels().size();
        Member member = given;
        if (labels <= MAX_LABELS_BESIDE_HOST && !given.labels().containsKey(GroupLabels.HOST)) {
            member = member.label(GroupLabels.HOST, given.instanceId()); // As for a crontab.
        }
        if (labels <= MAX_LABELS_BESIDE_INSTALLED && isInstalled(context)) {
            member = member.label(GroupLabels.INSTALLED, "true");
        }
        return member;
    }

    /** Names the risks for {@code doctor}, if there is room. */
    static Member withUndeclared(Member member, List<Risk> risks) {
        return risks.isEmpty() || member.labels().size() > MAX_LABELS_BESIDE_HOST
                ? member
                : member.label(
                        GroupLabels.UNDECLARED, risks.stream().map(Risk::name).collect(Collectors.joining(" ")));
    }

    static boolean isInstalled(CommandContext context) {
        String connection = context.environmentVariable(ConnectionFile.VARIABLE);
        return !context.environmentVariable(INSTALLED_VARIABLE).isEmpty()
                || connection.startsWith(FOLDER_OF_GROUPS)
                || connection.startsWith(FOLDER_OF_CRONTABS);
    }
}
