package dev.coordinator.cli.bench;

import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;

/** Source of a connection for each instance of a site. */
@FunctionalInterface
interface ChannelOpener {
    ManagedChannel open(int instance, int node, EventLoop loop);
}
