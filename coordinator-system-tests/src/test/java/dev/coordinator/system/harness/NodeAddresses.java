package dev.coordinator.system.harness;

import dev.coordinator.testing.FreePorts;

/** Host and ports of a node. */
public record NodeAddresses(String host, int apiPort, int raftPort, int httpPort, int dnsPort) {

    static NodeAddresses draw(String host) {
        return new NodeAddresses(host, FreePorts.draw(), FreePorts.draw(), FreePorts.draw(), FreePorts.draw());
    }

    String api() {
        return host + ":" + apiPort;
    }

    String raft() {
        return host + ":" + raftPort;
    }

    String http() {
        return host + ":" + httpPort;
    }
}
