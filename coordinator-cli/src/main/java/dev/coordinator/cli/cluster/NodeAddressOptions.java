package dev.coordinator.cli.cluster;

import picocli.CommandLine.Option;

/** Options for the addresses of a node. */
final class NodeAddressOptions {

    @Option(names = "--api", required = true, paramLabel = "HOST:PORT", description = "Node address for clients.")
    String api = "";

    @Option(names = "--raft", required = true, paramLabel = "HOST:PORT", description = "Raft address of the node.")
    String raft = "";
}
