package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * File with the highest term that a node knows, and its vote in that term.
 *
 * <p>JRaft's own file has no checksum: after a bit flip a node could vote twice in a term. One thread at a time
 * writes; others read the term.
 */
final class VoteFile implements RaftMetaStorage {

    static final String NAME = "raft_meta";

    private static final Pattern LINES = Pattern.compile("term=(\\d{1,18})\nvote=(.+)\n");

    private final Path file;
    private final SlowVotes slowVotes;
    private final Time time;
    private final WorkMarker work = new WorkMarker();
    private volatile long term;
    private PeerId vote = PeerId.emptyPeer();
    private @Nullable NodeImpl node;

    private VoteFile(Path file, SlowVotes slowVotes, Time time) {
        this.file = file;
        this.slowVotes = slowVotes;
        this.time = time;
    }

    /**
     * Opens the file; it is empty for a node that has yet to vote.
     *
     * @throws IllegalStateException if it is damaged or can't be read
     */
    static VoteFile open(Path folder, SlowVotes slowVotes, Time time) {
        VoteFile opened = new VoteFile(folder.resolve(NAME), slowVotes, time);
        try {
            Files.createDirectories(folder);
            if (Files.exists(opened.file)) {
                Vote known = Vote.parse(Files.readAllBytes(opened.file))
                        .orElseThrow(() -> new IllegalStateException("the term and vote in " + opened.file
                                + " are damaged; " + DataDirectory.replacementAdvice()));
                opened.term = known.term();
                opened.vote = known.peer();
            }
        } catch (IOException unreadable) {
            throw new IllegalStateException("the term and vote in " + folder + " can't be read", unreadable);
        }
        return opened;
    }

    /** Content of the file. */
    record Vote(long term, PeerId peer) {

        /** Empty if the file is damaged. */
        static Optional<Vote> parse(byte[] bytes) {
            PeerId peer = new PeerId();
            return DurableFiles.verify(new String(bytes, StandardCharsets.UTF_8))
                    .map(LINES::matcher)
                    .filter(lines -> lines.matches() && peer.parse(lines.group(2)))
                    .map(lines -> new Vote(Long.parseLong(lines.group(1)), peer));
        }
    }

    /** JRaft calls this between creating and starting its timers. */
    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        VoteTimer.install(options.getNode(), slowVotes);
        return true;
    }

    @Override
    public void shutdown() {}

    @Override
    public boolean setTerm(long newTerm) {
        return setTermAndVotedFor(newTerm, vote);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return setTermAndVotedFor(term, peer);
    }

    @Override
    public PeerId getVotedFor() {
        return vote;
    }

    /** The values are on the disk when this returns; if they can't be written the node stops. */
    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId peer) {
        term = newTerm;
        vote = peer;
        String lines = "term=" + newTerm + "\nvote=" + peer + "\n";
        long began = time.nanoTime();
        work.begin();
        try {
            DurableFiles.writeText(file, lines);
            slowVotes.recordWrite(Duration.ofNanos(time.nanoTime() - began));
            return true;
        } catch (IOException refused) {
            NodeImpl running = node;
            if (running != null) {
                running.onError(new RaftException(
                        ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s can't be written: %s", file, refused));
            }
            return false;
        } finally {
            work.end();
        }
    }

    /** The write in progress. */
    WorkMarker work() {
        return work;
    }
}
