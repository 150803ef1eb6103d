package dev.coordinator.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;

/** Token issuer of a test, for valid JWTs and for forged ones. */
public final class TestTokenIssuer {

    public static final String NAME = "https://platform.example";
    public static final String AUDIENCE = "coordinator";

    private final ECKey key;

    /** @param keyId id of its only key */
    public TestTokenIssuer(String keyId) {
        try {
            key = new ECKeyGenerator(Curve.P_256).keyID(keyId).generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes the public key as a JSON Web Key Set. */
    public Path writeTo(Path file) {
        return write(file, new JWKSet(key.toPublicJWK()).toString());
    }

    /** Writes the public key among others that aren't for signatures, as some platforms do. */
    Path writeAmongOthersTo(Path file) {
        try {
            ECKey encrypts = new ECKeyGenerator(Curve.P_256)
                    .keyUse(KeyUse.ENCRYPTION)
                    .generate()
                    .toPublicJWK();
            JWK newer = new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(new byte[32])).build();
            return write(file, new JWKSet(List.of(encrypts, newer, key.toPublicJWK())).toString());
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    /** The public key as a member of a JSON Web Key Set. */
    String publicJwk() {
        return key.toPublicJWK().toJSONString();
    }

    /** Writes the public key as PEM. */
    Path writePemTo(Path file) {
        return write(file, pem());
    }

    private String pem() {
        try {
            return "-----BEGIN PUBLIC KEY-----\n"
                    + Base64.getMimeEncoder().encodeToString(key.toECPublicKey().getEncoded())
                    + "\n-----END PUBLIC KEY-----\n";
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    Path writeSecretsTo(Path file) {
        return write(file, new JWKSet(key).toString(false));
    }

    private static Path write(Path file, String text) {
        try {
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Claims of a valid token. */
    public static JWTClaimsSet.Builder about(String subject, Instant expires) {
        return new JWTClaimsSet.Builder()
                .issuer(NAME)
                .audience(AUDIENCE)
                .subject(subject)
                .expirationTime(Date.from(expires));
    }

    public String signed(JWTClaimsSet.Builder claims) {
        try {
            SignedJWT token = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.ES256)
                            .keyID(key.getKeyID())
                            .build(),
                    claims.build());
            token.sign(new ECDSASigner(key));
            return token.serialize();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    /** Token with the algorithm "none". */
    public static String unsigned(JWTClaimsSet.Builder claims) {
        return new PlainJWT(claims.build()).serialize();
    }

    /** Token with a MAC whose secret is the text of the public key, which any caller can compute. */
    String withAlgorithmConfusion(JWTClaimsSet.Builder claims) {
        try {
            SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
            token.sign(new MACSigner(pem().getBytes(StandardCharsets.UTF_8)));
            return token.serialize();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }
}
