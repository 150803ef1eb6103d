package dev.coordinator.system.hostile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Starts TLS handshakes, lets the server do the expensive part, and never completes them. */
public final class UnfinishedHandshakes implements HostileClient {

    private static final int CONNECTIONS = 100;

    @Override
    public void commit(TargetNode targetNode) throws IOException {
        try (ConnectionGroup greeting = new ConnectionGroup(CONNECTIONS, targetNode.raft(), hello())) {
            greeting.send(new byte[0]);
        }
    }

    /** ClientHello of TLS 1.3. */
    private static byte[] hello() throws IOException {
        try {
            SSLEngine client = SSLContext.getDefault().createSSLEngine("localhost", 1);
            client.setUseClientMode(true);
            client.setEnabledProtocols(new String[] {"TLSv1.3"});
            ByteBuffer sent = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
            client.wrap(ByteBuffer.allocate(0), sent);
            return Arrays.copyOf(sent.array(), sent.position());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
