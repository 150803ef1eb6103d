package dev.coordinator.server.raft;

import static dev.coordinator.server.fuzz.FuzzTarget.require;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.fuzz.ChecksumFixer;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.raft.DataDirectory.DirectoryIdentity;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Fuzz target for the small files of a data directory: identity, roster and vote. */
public final class IdentityTarget implements FuzzTarget {

    @Override
    public boolean accepts(byte[] input) {
        byte[] fitting = ChecksumFixer.ofLines(input);
        boolean isWhole = Arrays.equals(input, fitting);
        require(
                isWhole
                        || (DirectoryIdentity.parse(input).isEmpty()
                                && roster(input).isEmpty()
                                && VoteFile.Vote.parse(input).isEmpty()),
                "a file is read whose checksum doesn't match");
        Optional<DirectoryIdentity> directoryIdentity = DirectoryIdentity.parse(fitting);
        directoryIdentity.ifPresent(read -> require(
                DirectoryIdentity.parse(read.toBytes()).equals(directoryIdentity),
                "an identity changes when it is written"));
        Optional<Roster> roster = roster(fitting);
        roster.ifPresent(read -> require(
                RosterFile.parse(RosterFile.encode(read)).equals(roster), "a roster changes when it is written"));
        return directoryIdentity.isPresent()
                || roster.isPresent()
                || VoteFile.Vote.parse(fitting).isPresent();
    }

    private static Optional<Roster> roster(byte[] bytes) {
        return RosterFile.parse(new String(bytes, StandardCharsets.UTF_8));
    }

    @Override
    public List<byte[]> seeds() {
        ClusterMember clusterMember = new ClusterMember(
                new NodeId("n1"),
                StorageId.FIRST,
                new HostPort("10.0.0.1", 7400),
                new HostPort("n1.example", 7401),
                MemberState.MEMBER);
        return List.of(
                new DirectoryIdentity(1, "c1", new NodeId("n1"), StorageId.FIRST).toBytes(),
                RosterFile.encode(new Roster(3, List.of(clusterMember))).getBytes(StandardCharsets.UTF_8),
                DurableFiles.withChecksum("term=7\nvote=n1:1\n").getBytes(StandardCharsets.UTF_8));
    }
}
