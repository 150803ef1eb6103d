package dev.coordinator.host.cron;

import com.google.common.base.Splitter;
import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.common.io.ShortCommand;
import dev.coordinator.host.linux.SystemTool;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * User of this host as whom a job runs.
 *
 * @param isOther whether it isn't the user of coordctl
 */
record Account(String name, String uid, String gid, String home, boolean isOther) {

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);
    private static final int PASSWD_FIELDS = 7;

    /**
     * Looks a user up as other programs do, so also in LDAP.
     *
     * @throws IllegalArgumentException if this process can't run a job as that user
     */
    static Account find(String name, Time time) {
        try {
            return parse(name, passwdLine(name, time), Integer.toUnsignedString(ProcessUser.effectiveId()));
        } catch (IOException e) {
            throw new IllegalArgumentException("the user '" + name + "' can't be looked up: " + e.getMessage(), e);
        }
    }

    /** Whether this host has such a user; false if that can't be looked up. */
    static boolean exists(String name, Time time) {
        try {
            return !passwdLine(name, time).isBlank();
        } catch (IOException _) {
            return false;
        }
    }

    static Account parse(String name, String passwdLine, String ownUid) {
        List<String> fields = Splitter.on(':').splitToList(passwdLine.strip());
        if (fields.size() != PASSWD_FIELDS) {
            throw new IllegalArgumentException("this host has no user '" + name + "'");
        }
        boolean isOther = !fields.get(2).equals(ownUid);
        if (isOther && !ownUid.equals("0")) {
            throw new IllegalArgumentException("only root can run a job as the user '" + name + "'");
        }
        return new Account(fields.get(0), fields.get(2), fields.get(3), fields.get(5), isOther);
    }

    /** The account of coordctl's own user, as far as Java knows it. */
    static Account ofThisProcess() {
        String name = System.getProperty("user.name", "?");
        String home = System.getProperty("user.home", "?");
        return new Account(name.equals("?") ? "" : name, "", "", home.startsWith("/") ? home : "/", false);
    }

    /** Returns the id of this user, that of the primary group, and those of the groups that the user has now. */
    List<String> lookUpIds(Time time) throws IOException {
        String groups = outputOf(time, SystemTool.ID.path(), "-G", "--", name).strip();
        if (!groups.matches("[0-9][0-9 ]*")) {
            throw new IOException("this host has no user '" + name + "'");
        }
        return Splitter.on(' ').splitToList(uid + " " + gid + " " + groups);
    }

    private static String passwdLine(String name, Time time) throws IOException {
        return outputOf(time, SystemTool.GETENT.path(), "--", "passwd", name);
    }

    private static String outputOf(Time time, String... command) throws IOException {
        return ShortCommand.run(new ProcessBuilder(command), LOOKUP_TIMEOUT, time)
                .output();
    }
}
