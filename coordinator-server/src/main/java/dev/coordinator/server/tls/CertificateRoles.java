package dev.coordinator.server.tls;

/** Roles that a certificate can grant, as URIs in its subject alternative names. */
public final class CertificateRoles {

    /** Access to the raft port of a node. {@code coordctl certs} adds it to certificates of nodes only. */
    public static final String RAFT_PEER = "urn:coordinator:raft-peer";

    private CertificateRoles() {}
}
