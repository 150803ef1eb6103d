package dev.coordinator.server.tls;

import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A node's certificate, key and trusted CAs in PEM format, before they are written to its files. */
public record ProposedCertificate(String certificate, String key, String authorities) {

    /** Why a node at this address could not use them as these files, or would be rejected by others; empty: none. */
    public Optional<String> findFlaw(TlsFiles files, HostPort address, Instant now) {
        Map<Path, String> texts = new HashMap<>();
        texts.put(files.certificate().path(), certificate);
        texts.put(files.key().path(), key);
        texts.put(files.authorities().orElseThrow().path(), authorities);
        try {
            TlsMaterial material = TlsMaterial.parse(files, FileReader.with(texts), now);
            return SubjectAlternativeNames.matchesHost(material.certificate(), address.certificateName())
                    ? material.findDistrust(now)
                            .map(why -> "its certificate would not be trusted by all nodes. Push"
                                    + " each step of --replace-ca before you begin the next")
                    : Optional.of("its certificate would not be for " + address.host() + ", the address of the node");
        } catch (ConfigurationException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "ProposedCertificate";
    }
}
