package dev.coordinator.cli.certs;

import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.command.PrivateFiles;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.text.internal.PemBlock;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * Directory of an authority and its certificates: {@code NAME.crt} and {@code NAME.key} of each, readable by their
 * owner only.
 */
public record CertificateDirectory(Path path) {

    public static final String AUTHORITY = "ca";

    private static final String CERTIFICATE = ".crt";
    private static final String KEY = ".key";

    public boolean has(String name) {
        return Files.exists(certificate(name)) || Files.exists(key(name));
    }

    public Path certificate(String name) {
        return path.resolve(name + CERTIFICATE);
    }

    public Path key(String name) {
        return path.resolve(name + KEY);
    }

    /** @throws IOException if a file of the authority is missing */
    void requireAuthority() throws IOException {
        for (Path needed : List.of(certificate(AUTHORITY), key(AUTHORITY))) {
            if (!Files.exists(needed)) {
                throw new IOException(needed + " is missing: the existing authority is needed to sign certificates");
            }
        }
    }

    /**
     * Returns the authority with its key.
     *
     * @throws IOException if it is missing, invalid or not valid now
     */
    public CertificateAuthority validAuthority(Instant now) throws IOException {
        CertificateAuthority authority = authority();
        Path file = certificate(AUTHORITY);
        if (!now.isBefore(authority.end())) {
            throw new IOException("the authority " + file + " expired at " + authority.end()
                    + ". Create a new one in another directory: see docs/operate/tls.md");
        }
        Instant start = authority.certificate().getNotBefore().toInstant();
        if (now.isBefore(start)) {
            throw new IOException(
                    "the authority " + file + " is not valid before " + start + ". Check this machine's clock");
        }
        return authority;
    }

    private CertificateAuthority authority() throws IOException {
        requireAuthority();
        X509Certificate certificate = read(certificate(AUTHORITY));
        try {
            return PemFile.keyOf(TextFiles.read(key(AUTHORITY)), List.of(certificate))
                    .map(own -> new CertificateAuthority(certificate, own.key()))
                    .orElseThrow(() -> new IOException(key(AUTHORITY)
                            + " is not the private key of the first certificate in " + certificate(AUTHORITY)));
        } catch (IllegalArgumentException e) {
            throw new IOException(key(AUTHORITY) + ": " + e.getMessage(), e);
        }
    }

    /** The keys of a certificate; empty if a file is missing, or the two don't belong together. */
    public Optional<KeyPair> keys(String name) throws IOException {
        if (!Files.exists(key(name)) || !Files.exists(certificate(name))) {
            return Optional.empty();
        }
        try {
            return PemFile.keyOf(TextFiles.read(key(name)), List.of(read(certificate(name))))
                    .map(own -> new KeyPair(own.certificate().getPublicKey(), own.key()));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Checks that the files of a certificate can be written.
     *
     * @throws IOException if one of them is a pipe, a device or a folder
     */
    void requireRegularFiles(String name) throws IOException {
        DurableFiles.regularTarget(key(name));
        DurableFiles.regularTarget(certificate(name));
    }

    /** The first certificate in the file of this name. */
    public X509Certificate first(String name) throws IOException {
        return read(certificate(name));
    }

    /** The distinguished name of a certificate. */
    public String subjectOf(String name) throws IOException {
        return first(name).getSubjectX500Principal().getName();
    }

    /** The names and addresses for which a certificate is valid. */
    public List<String> hostsOf(String name) throws IOException {
        return subject(name, first(name)).hosts();
    }

    /** Subjects of all certificates except the authority, ordered by name. */
    List<CertificateSubject> subjects() throws IOException {
        List<CertificateSubject> subjects = new ArrayList<>();
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(CERTIFICATE) && !name.equals(AUTHORITY + CERTIFICATE)) {
                    subjects.add(subject(name.substring(0, name.length() - CERTIFICATE.length()), read(file)));
                }
            }
        }
        return subjects;
    }

    private static CertificateSubject subject(String name, X509Certificate certificate) throws IOException {
        List<String> hosts = new ArrayList<>();
        boolean isNode = false;
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            for (List<?> each : names == null ? List.<List<?>>of() : names) {
                int kind = each.getFirst() instanceof Integer number ? number : -1;
                if (kind == GeneralName.dNSName || kind == GeneralName.iPAddress) {
                    hosts.add(String.valueOf(each.get(1)));
                }
                isNode |= kind == GeneralName.uniformResourceIdentifier
                        && CertificateAuthority.RAFT_PEER.equals(each.get(1));
            }
        } catch (CertificateParsingException e) {
            throw new IOException(name + CERTIFICATE + " can't be read: " + e.getMessage(), e);
        }
        return new CertificateSubject(name, hosts, isNode);
    }

    private static X509Certificate read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a file");
        }
        try {
            return PemFile.certificates(TextFiles.read(file)).getFirst();
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is not a certificate: " + e.getMessage(), e);
        }
    }

    public void create() throws IOException {
        if (!Files.isDirectory(path)) {
            PrivateFiles.createFolder(path);
            DurableFiles.syncParent(path);
        }
    }

    /**
     * Writes the key, then the certificate.
     *
     * @throws FileAlreadyExistsException if a file exists and must not be replaced
     */
    public void write(String name, X509Certificate certificate, PrivateKey key, boolean replace)
            throws IOException, GeneralSecurityException {
        if (!replace && has(name)) {
            throw new FileAlreadyExistsException(certificate(name).toString());
        }
        PrivateFiles.replace(key(name), PemBlock.write("PRIVATE KEY", key.getEncoded()));
        PrivateFiles.replaceCertificate(certificate(name), PemBlock.write("CERTIFICATE", certificate.getEncoded()));
    }

    /** The file that a browser imports in place of the CA. */
    public Path browserRoot() {
        return path.resolve("browser-ca.pem");
    }

    /** Brings the {@link BrowserRoot} up to date for these hosts. Does nothing while the CA's key is kept elsewhere. */
    public void updateBrowserRoot(Collection<String> hosts) throws IOException, GeneralSecurityException {
        BrowserRoot root = new BrowserRoot(first(AUTHORITY), hosts);
        if (!Files.exists(key(AUTHORITY)) || root.matches(presentBrowserRoot())) {
            return;
        }
        try {
            PrivateFiles.replaceCertificate(browserRoot(), PemBlock.write("CERTIFICATE", root.signedBy(authority())));
        } catch (OperatorCreationException failed) {
            throw new GeneralSecurityException(browserRoot() + " could not be signed", failed);
        }
    }

    /** Empty if the file is missing or damaged. */
    private byte[] presentBrowserRoot() throws IOException {
        try {
            List<PemBlock> blocks =
                    PemBlock.all(Files.isRegularFile(browserRoot()) ? TextFiles.read(browserRoot()) : "");
            return blocks.isEmpty() ? new byte[0] : blocks.getFirst().bytes();
        } catch (IllegalArgumentException damaged) {
            return new byte[0];
        }
    }
}
