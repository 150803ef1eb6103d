package dev.coordinator.server.signing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import dev.coordinator.server.signing.SigningKeyStore.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SigningKeyStoreTest {

    @TempDir
    Path folder;

    private final PublicKeyHolder publicKeys = new PublicKeyHolder();
    private final List<ProposedKey> offers = new ArrayList<>();
    private ClusterTime now = new ClusterTime(1_000);

    @Test
    void nodeSignsOnlyWithAPublishedKey() {
        SigningKeyStore keys = keys();

        keys.tick();

        assertThat(offers).hasSize(1);
        assertThat(keys.signingKey()).isEmpty();
    }

    @Test
    void keyAndItsFileNameAreOnTheDiskWhenItIsOffered(@TempDir Path other) throws Exception {
        Path recorded = other.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            new SigningKeyStore(new NodeId("n1"), file(), publicKeys, () -> now, offer -> recording.stop()).tick();
            assertThat(recording.getState()).isEqualTo(RecordingState.STOPPED);
            recording.dump(recorded);
        }

        assertThat(RecordingFile.readAllEvents(recorded))
                .map(event -> event.getString("path"))
                .contains(file() + ".tmp", folder.toString());
    }

    @Test
    void firstKeySignsAsSoonAsItIsPublished() {
        SigningKeyStore keys = keys();
        keys.tick();

        VerificationKey key = publishAll();

        assertThat(keys.signingKey()).map(SigningKey::verification).contains(key);
    }

    @Test
    void keyIsOfferedUntilItIsPublished() {
        SigningKeyStore keys = keys();
        keys.tick();
        keys.tick();

        assertThat(offers).hasSize(2).containsOnly(offers.get(0));

        publishAll();
        keys.tick();

        assertThat(offers).isEmpty();
    }

    @Test
    void nextKeySignsOnceVerifiersHadTimeToLoadIt() {
        SigningKeyStore keys = keys();
        keys.tick();
        VerificationKey first = publishAll();
        apply(new KeyUpdate.Rotation(false));
        keys.tick();
        VerificationKey second = publishAll();

        pass(KeyRing.HEAD_START_MILLIS - 1);
        assertThat(keys.signingKey()).map(SigningKey::verification).contains(first);

        pass(1);
        assertThat(keys.signingKey()).map(SigningKey::verification).contains(second);
    }

    @Test
    void afterARevocationTheOldKeySignsNothing() {
        SigningKeyStore keys = keys();
        keys.tick();
        VerificationKey first = publishAll();

        apply(new KeyUpdate.Rotation(true));
        assertThat(keys.signingKey()).isEmpty();

        keys.tick();
        VerificationKey second = publishAll();
        assertThat(second).isNotEqualTo(first);
        assertThat(keys.signingKey()).map(SigningKey::verification).contains(second);
    }

    @Test
    void restartedNodeKeepsItsKey() {
        SigningKeyStore before = keys();
        before.tick();
        VerificationKey key = publishAll();

        SigningKeyStore after = keys();
        after.tick();

        assertThat(offers).isEmpty();
        assertThat(after.signingKey()).map(SigningKey::verification).contains(key);
    }

    @Test
    void fileIsReadableOnlyByItsOwner() throws IOException {
        keys().tick();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(folder.toFile().list()).containsExactly("signing-keys");
    }

    @Test
    void damagedFileIsReplaced() throws IOException {
        keys().tick();
        publishAll();
        String text = Files.readString(file());
        Files.writeString(file(), text.replaceFirst("\n0 ", "\n1 "));

        SigningKeyStore keys = keys();
        keys.tick();

        assertThat(offers).hasSize(1);
        publishAll();
        assertThat(keys.signingKey()).isPresent();
    }

    @Test
    void keyThatCannotBeStoredIsNotOffered() throws IOException {
        Files.createDirectories(file().resolve("in the way"));

        keys().tick();

        assertThat(offers).isEmpty();
    }

    private Path file() {
        return folder.resolve("signing-keys");
    }

    private SigningKeyStore keys() {
        return new SigningKeyStore(new NodeId("n1"), file(), publicKeys, () -> now, offers::add);
    }

    private VerificationKey publishAll() {
        VerificationKey last = offers.get(offers.size() - 1).key();
        offers.forEach(offer -> apply(new KeyUpdate.Proposed(offer)));
        offers.clear();
        return last;
    }

    private void apply(KeyUpdate update) {
        publicKeys.applied(Optional.of(update), Roster.NONE, false, now);
    }

    private void pass(long millis) {
        now = now.plusMillis(millis);
    }
}
