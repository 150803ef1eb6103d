package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.Result;
import dev.coordinator.system.harness.ClusterCli.Typed;
import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pauses, cordons and cancelled handovers with a real node. The instances are single check-ins, so that every
 * handover waits until the next command.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class PauseAndCordonIT {

    private static final String POOL = "batch";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        cluster.pool(POOL, "10m");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void pausesAndCordonsLastUntilTheyAreEnded() throws Exception {
        assertThat(checkIn("a")).isEqualTo("ROLE_PRIMARY");
        assertThat(checkIn("b")).isEqualTo("ROLE_STANDBY");

        watchesInTop();
        pausesAndResumes();
        cancelsAHandover();
        cordonsAndUncordons();
        hasAnInstanceLeave();
        changesSettings();
        deletes();
    }

    private String checkIn(String instance) throws Exception {
        return cli.runJson("check-in", POOL, instance).get("role").getAsString();
    }

    private JsonObject pool() throws Exception {
        return cli.runJson("pool", POOL).getAsJsonObject("pool");
    }

    /** The only command that controls the terminal: it must draw, read keys, and restore the terminal. */
    private void watchesInTop() throws Exception {
        String drawn = cli.runFullScreen(
                List.of(
                        new Typed(POOL, "\r"),
                        new Typed("check-in-interval", "?"),
                        new Typed("Esc", " "),
                        new Typed("check-in-interval", "\u007f"),
                        new Typed(POOL, "qq")), // The first may be read while the pool is still open.
                "top",
                "--interval",
                "500ms");

        assertThat(drawn).containsSubsequence("\u001b[?1049h", POOL, "check-in-interval", "\u001b[?1049l");
    }

    private void pausesAndResumes() throws Exception {
        cli.runOk("pause", POOL, "--for", "10m", "--comment", "network works");
        assertThat(pool().get("paused").getAsBoolean()).isTrue();
        assertThat(cli.runOk("explain", POOL)).contains("network works");

        cli.runOk("resume", POOL);
        assertThat(pool().get("paused").getAsBoolean()).isFalse();
    }

    private void cancelsAHandover() throws Exception {
        cli.runOk("switchover", POOL, "--no-wait");
        assertThat(pool().get("state").getAsString()).isEqualTo("POOL_STATE_DRAINING");

        cli.runOk("call-off", POOL);
        assertThat(pool().get("state").getAsString()).isEqualTo("POOL_STATE_HELD");
        cli.runOk("call-off", POOL);
    }

    private void cordonsAndUncordons() throws Exception {
        cli.runOk("cordon", POOL, "b", "--for", "1h", "--comment", "old disk");
        assertThat(cli.runJson("explain", POOL).getAsJsonArray("course"))
                .extracting(predicted -> predicted
                        .getAsJsonObject()
                        .getAsJsonObject("change")
                        .get("kind")
                        .getAsString())
                .contains("CHANGE_KIND_UNCORDONED");
        assertThat(cli.run("switchover", POOL, "--to", "b").status()).isEqualTo(5);

        cli.runOk("uncordon", POOL, "b");
        assertThat(cli.runJson("explain", POOL).get("next").getAsString()).isEqualTo("b");
    }

    private void hasAnInstanceLeave() throws Exception {
        cli.runOk("leave", POOL, "a");

        assertThat(checkIn("b")).isEqualTo("ROLE_PRIMARY");
    }

    private void changesSettings() throws Exception {
        cli.runOk("pool", "set", POOL, "--lease-ttl", "5m", "--dry-run");
        assertThat(leaseTtlMillis()).isEqualTo(600_000);

        cli.runOk("pool", "set", POOL, "--lease-ttl", "5m");

        assertThat(leaseTtlMillis()).isEqualTo(300_000);
        Result refused = cli.run("pool", "set", POOL, "--lease-ttl", "1s", "--check-in-interval", "1s");
        assertThat(refused.status()).as(refused.toString()).isEqualTo(2);
        assertThat(refused.err()).contains("--lease-ttl");
    }

    private long leaseTtlMillis() throws Exception {
        return pool().getAsJsonObject("settings").get("leaseTtlMs").getAsLong();
    }

    private void deletes() throws Exception {
        cli.runOk("pool", "delete", POOL, "--yes");

        assertThat(pool().get("state").getAsString()).isEqualTo("POOL_STATE_DELETED");
        assertThat(checkIn("b")).isEqualTo("ROLE_STANDBY");
    }
}
