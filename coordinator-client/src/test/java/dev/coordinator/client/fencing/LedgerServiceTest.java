package dev.coordinator.client.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.resource.FencingVerifier;
import dev.coordinator.client.resource.Issuer;
import dev.coordinator.client.resource.TokenRefusedException;
import dev.coordinator.client.resource.VerificationKeys;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resource that accepts only signed tokens, and also rejects old epochs. */
@FullTier("the verifier of the guide compares the tokens with the machine's wall clock")
final class LedgerServiceTest {

    private static final SqlLedger.Entry MARCH = new SqlLedger.Entry("march", "rent", 500);
    private static final SqlLedger.Entry APRIL = new SqlLedger.Entry("april", "rent", 300);

    private final Issuer cluster = new Issuer("k1");
    private final LedgerDatabase database;

    @TempDir
    private Path folder = Path.of("");

    private LedgerService service;

    LedgerServiceTest() throws SQLException, IOException {
        database = new LedgerDatabase();
        service = new LedgerService(
                FencingVerifier.of("c1", "ledger", VerificationKeys.from(() -> "{\"keys\":[]}")),
                new SqlLedger(database.source()));
    }

    @BeforeEach
    void keysAreInAFile() throws IOException {
        Path file = Files.writeString(folder.resolve("coordinator.jwks"), "{\"keys\":[" + cluster.jwk() + "]}");
        // region verifier
        FencingVerifier verifier = FencingVerifier.of("c1", "ledger", VerificationKeys.inFile(file));
        // endregion
        service = new LedgerService(verifier, new SqlLedger(database.source()));
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    @Test
    void forgedEpochDoesNotLockOutThePrimary() throws Exception {
        String forged = new Issuer("k1").sign(cluster.header(), claims((1L << 53) - 1));

        assertThatThrownBy(() -> service.post(forged, MARCH)).isInstanceOf(TokenRefusedException.class);
        service.post(token(7), MARCH);

        assertThat(database.entries()).containsExactly("march");
        assertThat(database.fence()).isEqualTo(7);
    }

    @Test
    void aTokenThatIsStillValidDoesNotPassALaterEpoch() throws Exception {
        String late = token(7);
        service.post(token(8), MARCH);

        assertThatThrownBy(() -> service.post(late, APRIL)).isInstanceOf(FencedException.class);

        assertThat(database.entries()).containsExactly("march");
    }

    private String token(long epoch) {
        return cluster.sign(cluster.header(), claims(epoch));
    }

    private static String claims(long epoch) {
        long now = Instant.now().getEpochSecond();
        return "{\"iss\":\"c1\",\"aud\":\"ledger\",\"iat\":" + now + ",\"exp\":" + (now + 3_600)
                + ",\"pool\":\"billing\",\"instance\":\"billing-1\",\"epoch\":" + epoch + "}";
    }
}
