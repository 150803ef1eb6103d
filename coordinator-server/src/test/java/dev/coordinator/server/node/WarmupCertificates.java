package dev.coordinator.server.node;

import dev.coordinator.server.tls.CertificateRoles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Certificates of the training run, made by the JDK's keytool. The first handshake of a node loads many classes. */
final class WarmupCertificates {

    private static final String PASSWORD = "training";

    private WarmupCertificates() {}

    /** Writes {@code ca.crt}, {@code node.crt} and {@code node.key}. */
    static void write(Path folder, String host) throws IOException, InterruptedException, GeneralSecurityException {
        Path file = folder.resolve("training.p12");
        makeKey(file, "ca", "-ext", "bc:c");
        makeKey(file, "node", "-signer", "ca", "-ext", "san=ip:" + host + ",uri:" + CertificateRoles.RAFT_PEER);
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        for (String name : List.of("ca", "node")) {
            writePem(
                    folder.resolve(name + ".crt"),
                    "CERTIFICATE",
                    store.getCertificate(name).getEncoded());
        }
        writePem(
                folder.resolve("node.key"),
                "PRIVATE KEY",
                store.getKey("node", PASSWORD.toCharArray()).getEncoded());
    }

    private static void makeKey(Path store, String name, String... options) throws IOException, InterruptedException {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> command = new ArrayList<>(List.of(keytool.toString(), "-J-XX:TieredStopAtLevel=1", "-genkeypair"));
        command.addAll(List.of("-alias", name, "-dname", "CN=" + name, "-validity", "1"));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
        command.addAll(List.of(options));
        int status = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (status != 0) {
            throw new IOException("keytool ended with " + status);
        }
    }

    private static void writePem(Path file, String what, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder().encodeToString(content);
        Files.writeString(file, "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n".formatted(what, text));
    }
}
