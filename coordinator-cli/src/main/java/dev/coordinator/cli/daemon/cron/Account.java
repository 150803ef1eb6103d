package dev.coordinator.cli.daemon.cron;

import com.google.common.base.Splitter;
import dev.coordinator.cli.daemon.run.SystemTool;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
            Account account = parse(name, passwdLine(name, time), ownUid());
            if (account.isOther() && !SystemTool.SETPRIV.isInstalled()) {
                throw new IllegalArgumentException(
                        "a job of another user needs setpriv (package util-linux) on the PATH");
            }
            return account;
        } catch (IOException e) {
            throw new IllegalArgumentException("the user '" + name + "' can't be looked up: " + e.getMessage(), e);
        }
    }

    /** Whether this host has such a user; false if that can't be looked up. */
    static boolean exists(String name, Time time) {
        try {
            return !passwdLine(name, time).isBlank();
        } catch (IOException e) {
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

    /** Words before a command that run it as this user, in the same process. */
    List<String> commandPrefix() {
        return isOther
                ? List.of(SystemTool.SETPRIV.path(), "--reuid=" + uid, "--regid=" + gid, "--init-groups", "--")
                : List.of();
    }

    private static String passwdLine(String name, Time time) throws IOException {
        Process getent = new ProcessBuilder(SystemTool.GETENT.path(), "--", "passwd", name)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!time.awaitUninterruptibly(LOOKUP_TIMEOUT, getent::waitFor)) {
                throw new IOException("getent did not respond within " + LOOKUP_TIMEOUT.toSeconds() + "s");
            }
            return new String(getent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            getent.destroyForcibly();
        }
    }

    /** The effective user id, which is the second number of its line. */
    private static String ownUid() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith("Uid:"))
                .map(line -> Splitter.on('\t').splitToList(line).get(2))
                .findFirst()
                .orElseThrow(() -> new IOException("/proc/self/status shows no user id"));
    }
}
