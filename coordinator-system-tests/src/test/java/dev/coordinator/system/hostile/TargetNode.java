package dev.coordinator.system.hostile;

/** Ports of a test node on loopback. */
public record TargetNode(int grpc, int http, int raft) {}
