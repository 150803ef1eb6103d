package dev.coordinator.server.signing;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.io.OperatingSystem;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Store of the signing keys of this node. Creates one key per generation when the log starts a new one, and publishes
 * it. Thread-safe.
 */
public final class SigningKeyStore {

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeyStore.class);

    private final NodeId self;
    private final SigningKeyFile file;
    private final PublicKeyHolder publicKeys;
    private final Supplier<ClusterTime> clock;
    private final Consumer<ProposedKey> publisher;
    private volatile List<SigningKey> keys = List.of();
    private boolean loaded;
    private String lastFailure = "";

    /**
     * Creates an empty store; {@link #tick} reads or creates the keys.
     *
     * @param clock cluster time as known by this node
     * @param publisher requests the leader to publish a key; may fail, and is then called again
     */
    public SigningKeyStore(
            NodeId self,
            Path file,
            PublicKeyHolder publicKeys,
            Supplier<ClusterTime> clock,
            Consumer<ProposedKey> publisher) {
        this.self = self;
        this.file = new SigningKeyFile(file);
        this.publicKeys = publicKeys;
        this.clock = clock;
        this.publisher = publisher;
    }

    /**
     * Creates and publishes a key for the current generation, if it is missing. Must be called about every second, on a
     * thread that may block.
     */
    public synchronized void tick() {
        KeyRing ring = publicKeys.ring();
        try {
            loadOnce();
            if (newestKey().filter(key -> key.generation() >= ring.generation()).isEmpty()) {
                createKey(ring);
            }
            lastFailure = "";
        } catch (IOException e) {
            logWriteFailure(String.valueOf(e.getMessage()));
            return;
        }
        newestKey()
                .filter(key -> key.generation() == ring.generation() && !isIn(notRetiring(ring), key))
                .ifPresent(key -> publisher.accept(new ProposedKey(self, key.generation(), key.verification())));
    }

    private static List<PublishedKey> notRetiring(KeyRing ring) {
        return ring.keys().stream().filter(key -> !key.isRetiring()).toList();
    }

    private void loadOnce() throws IOException {
        if (!loaded) {
            try {
                keys = file.read();
            } catch (IOException damaged) {
                LOG.warn(
                        "event=signing-keys-lost file={} why=\"{}\" then=\"this node makes a new one\"",
                        file,
                        damaged.getMessage());
            }
            loaded = true;
        }
    }

    /** Writes the key to disk before it is published, so that no published key is lost in a crash. */
    private void createKey(KeyRing ring) throws IOException {
        List<SigningKey> next = new ArrayList<>(keys.stream()
                .filter(key -> isIn(ring.validAt(clock.get()), key))
                .toList());
        next.add(SigningKey.generate(ring.generation()));
        file.write(next);
        keys = List.copyOf(next);
        LOG.info("event=signing-key-made key={} generation={}", next.getLast(), ring.generation());
    }

    private void logWriteFailure(String why) {
        if (!why.equals(lastFailure)) {
            lastFailure = why;
            LOG.warn("event=signing-key-not-written file={} why=\"{}\" then=\"tried again\"", file, why);
        }
    }

    private Optional<SigningKey> newestKey() {
        return keys.isEmpty() ? Optional.empty() : Optional.of(keys.getLast());
    }

    /**
     * Returns the key to sign with: the newest one that was published for at least the head start, otherwise the one
     * that was published first. Empty if no key of this node is published.
     */
    Optional<SigningKey> signingKey() {
        ClusterTime now = clock.get();
        List<PublishedKey> mine = publicKeys.ring().validAt(now).stream()
                .filter(key -> ownKey(key).isPresent())
                .sorted(Comparator.comparing(PublishedKey::since))
                .toList();
        return mine.stream()
                .filter(key -> now.millisSince(key.since()) >= KeyRing.HEAD_START_MILLIS)
                .reduce((earlier, later) -> later)
                .or(() -> mine.stream().findFirst())
                .flatMap(this::ownKey);
    }

    private Optional<SigningKey> ownKey(PublishedKey published) {
        return keys.stream()
                .filter(key -> key.verification().equals(published.proposed().key()))
                .findFirst();
    }

    private static boolean isIn(List<PublishedKey> published, SigningKey key) {
        return published.stream().anyMatch(each -> each.proposed().key().equals(key.verification()));
    }

    /**
     * File with the signing keys of this node, readable only by the user of the server. It has a header line, one line
     * per key with the newest last, and a line with the checksum.
     */
    record SigningKeyFile(Path file) {

        private static final String HEAD = "signing keys 1";

        /**
         * Reads the keys; empty if there is no file.
         *
         * @throws IOException if the file cannot be read or is damaged; the message never contains parts of the file
         */
        List<SigningKey> read() throws IOException {
            List<String> lines;
            try {
                lines = Files.readString(file, StandardCharsets.US_ASCII)
                        .lines()
                        .toList();
            } catch (NoSuchFileException none) {
                return List.of();
            }
            int last = lines.size() - 1;
            if (last < 1
                    || !lines.getFirst().equals(HEAD)
                    || !lines.get(last).equals(checksum(lines.subList(0, last)))) {
                throw new IOException(file + " is damaged");
            }
            try {
                return lines.subList(1, last).stream().map(SigningKey::parse).toList();
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " is damaged: " + e.getMessage(), e);
            }
        }

        /** Replaces the keys atomically: after a crash the file has either the old or the new ones. */
        void write(List<SigningKey> keys) throws IOException {
            List<String> lines = new ArrayList<>(List.of(HEAD));
            keys.forEach(key -> lines.add(key.toText()));
            lines.add(checksum(lines));
            byte[] content = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.US_ASCII);
            if (OperatingSystem.current() == OperatingSystem.WINDOWS) {
                // Only a development node runs there, and it signs for every caller anyway.
                DurableFiles.writeAtomically(file, content);
            } else {
                DurableFiles.writeAtomically(file, content, "rw-------");
            }
        }

        private static String checksum(List<String> lines) {
            CRC32C crc = new CRC32C();
            crc.update(String.join("\n", lines).getBytes(StandardCharsets.US_ASCII));
            return String.format("crc32c=%08x", crc.getValue());
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }

    /** Signing key of this node, public and private part. Its text must not leave the node. */
    record SigningKey(long generation, VerificationKey verification, PrivateKey secret) {

        private static final int COORDINATE_BYTES = 32;
        private static final int WORDS = 4;

        static SigningKey generate(long generation) {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
                generator.initialize(new ECGenParameterSpec("secp256r1"));
                KeyPair pair = generator.generateKeyPair();
                ECPublicKey point = (ECPublicKey) pair.getPublic();
                return new SigningKey(
                        generation,
                        new VerificationKey(
                                coordinate(point.getW().getAffineX()),
                                coordinate(point.getW().getAffineY())),
                        pair.getPrivate());
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this Java runtime does not support P-256", e);
            }
        }

        private static String coordinate(BigInteger number) {
            byte[] bytes = number.toByteArray();
            byte[] whole = new byte[COORDINATE_BYTES];
            int length = Math.min(bytes.length, COORDINATE_BYTES); // A further byte only has the sign.
            System.arraycopy(bytes, bytes.length - length, whole, COORDINATE_BYTES - length, length);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(whole);
        }

        /** Converts the key to one line of text. */
        String toText() {
            return String.join(
                    " ",
                    Long.toString(generation),
                    verification.x(),
                    verification.y(),
                    Base64.getEncoder().encodeToString(secret.getEncoded()));
        }

        /**
         * @throws IllegalArgumentException if {@link #toText} did not write the text; the message does not contain it
         */
        static SigningKey parse(String text) {
            String[] words = text.split(" ", -1);
            if (words.length != WORDS) {
                throw new IllegalArgumentException("a key must have " + WORDS + " fields, not " + words.length);
            }
            try {
                PKCS8EncodedKeySpec secret =
                        new PKCS8EncodedKeySpec(Base64.getDecoder().decode(words[3]));
                return new SigningKey(
                        Long.parseLong(words[0]),
                        new VerificationKey(words[1], words[2]),
                        KeyFactory.getInstance("EC").generatePrivate(secret));
            } catch (GeneralSecurityException | IllegalArgumentException _) {
                throw new IllegalArgumentException("not a valid key");
            }
        }

        /** Id of the key, without its private part. */
        @Override
        public String toString() {
            return verification.id();
        }
    }
}
