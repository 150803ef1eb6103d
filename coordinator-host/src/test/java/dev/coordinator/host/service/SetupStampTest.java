package dev.coordinator.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SetupStampTest {

    @TempDir
    private Path root;

    private ManagedService group;
    private ServicePlan plan;

    @BeforeEach
    void inspect() throws IOException {
        group = new FakeHost(root).addService("shop-web@1.service").service("--unit=shop-web@1");
        plan = group.inspect();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "usr/lib/systemd/system/shop-web@.service",
                "etc/systemd/system/shop-web@1.service.d/override.conf",
                "etc/systemd/system/shop-.service.d/override.conf",
                "run/systemd/system/service.d/override.conf"
            })
    void itChangesWhenAFileOfTheUnitIsAddedEditedOrRemoved(String name) throws IOException {
        SetupStamp before = stamp();
        Path file = write(name, "[Service]");
        SetupStamp added = stamp();
        write(name, "[Service]\nExecCondition=");
        SetupStamp edited = stamp();
        Files.delete(file);

        assertThat(added).isNotEqualTo(before).isNotEqualTo(edited);
        assertThat(stamp()).isNotEqualTo(edited);
    }

    @Test
    void itChangesAtAReload() throws IOException {
        Files.setLastModifiedTime(root.resolve("run/systemd"), FileTime.fromMillis(0));
        SetupStamp before = stamp();

        Files.createDirectory(root.resolve("run/systemd/generator"));

        assertThat(stamp()).isNotEqualTo(before);
    }

    @Test
    void theFilesOfOtherUnitsDoNotMatter() throws IOException {
        SetupStamp before = stamp();

        write("etc/systemd/system/backup.service.d/override.conf", "[Service]");

        assertThat(stamp()).isEqualTo(before);
    }

    private Path write(String name, String text) throws IOException {
        MoreFiles.createParentDirectories(root.resolve(name));
        return Files.writeString(root.resolve(name), text);
    }

    private SetupStamp stamp() {
        return SetupStamp.of(group, plan);
    }
}
