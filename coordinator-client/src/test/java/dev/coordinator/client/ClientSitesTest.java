package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.testing.ManualTime;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The site of a member, and the client's choice of a node. */
final class ClientSitesTest implements ConnectionManager.MembershipCallbacks {

    private static final Member MEMBER = Member.of("billing", "billing-1");

    private final ConnectionFile file = ConnectionFile.of("""
            endpoints = n1:7400,n2:7400,n3:7400
            node_sites = fra,ams,hel
            site = ams
            token = secret
            -----BEGIN CERTIFICATE-----
            AA==
            -----END CERTIFICATE-----
            """);

    private ClientSites sites(String variable) {
        return new ClientSites(OwnSite.of(variable, file.site()), Optional.of(file));
    }

    @Test
    void theLabelPrecedesTheVariableAndTheFile() {
        assertThat(sites("").labelled(MEMBER).labels()).containsEntry("site", "ams");
        assertThat(sites(" hel\n").labelled(MEMBER).labels()).containsEntry("site", "hel");
        assertThat(sites("hel").labelled(MEMBER.label("site", "fra")).labels()).containsEntry("site", "fra");
        assertThat(ClientSites.NONE.labelled(MEMBER)).isEqualTo(MEMBER);
    }

    @Test
    void anInvalidNameIsRefused() {
        assertThatThrownBy(() -> sites("eu west"))
                .hasMessage("COORDINATOR_SITE must be 1 to 63 of [A-Za-z0-9._-], was 'eu west'");
    }

    @Test
    void theClientBeginsAtTheNodeOfItsSite() {
        List<Endpoint> near = sites("").nodesNear(sites("").labelled(MEMBER));
        ClientEventLoop loop = new ClientEventLoop(new ManualTime());
        for (int seed = 0; seed < 20; seed++) {
            ConnectionManager manager = new ConnectionManager(
                    file.endpoints(),
                    new Random(seed),
                    endpoint -> {
                        throw new IllegalStateException("no network");
                    },
                    loop,
                    this);

            manager.prefer(near);

            assertThat(manager.endpoint()).hasToString("n2:7400");
        }
        loop.shutdown();
    }

    @Override
    public void nudgeReceived(String pool, String instanceId) {}

    @Override
    public void connectionReplaced() {}
}
