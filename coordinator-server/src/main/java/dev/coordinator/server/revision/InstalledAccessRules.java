package dev.coordinator.server.revision;

import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionHistory.RevisionEntry;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.auth.ListedCaller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The access file of a node that was installed from a node file. Comments in its first lines name its revision, and the
 * tokens that earlier revisions had. A checksum shows whether the operator has edited it.
 *
 * @param revision 0 if the file is missing, or was written by hand
 * @param id of the revision; empty if release 1.1.0 wrote the node file or installed it
 * @param checksum of the rules as they were installed
 * @param revoked ids of the tokens that were removed, the oldest first. They reach the {@link RevocationStore}
 * @param rules the text after these comments
 */
public record InstalledAccessRules(
        int revision, Optional<String> id, String checksum, List<String> revoked, String rules, boolean isEdited) {

    /** The rules of a node without an access file. */
    static final InstalledAccessRules NONE = new InstalledAccessRules(0, Optional.empty(), "", List.of(), "", false);

    /** How the operator brings a copy of the folder up to date. */
    private static final String UPDATE_THE_COPY = "Replace this copy of the folder with the one from which the cluster"
            + " was last changed, and repeat your change there. If that one is lost, see \"A lost folder\" in"
            + " docs/operate/cluster.md";

    /** Release 1.1.0 reads this line too. */
    private static final String HEADING = "# Installed from a node file: revision %s, checksum %s\n";

    private static final String ID = "# Revision id: ";
    private static final String REVOKED = "# Revoked tokens: ";
    private static final Pattern HEADING_PATTERN = Pattern.compile(HEADING.formatted("([0-9]{1,9})", "([0-9a-f]+)"));
    private static final Pattern COMMENTS =
            Pattern.compile("(?:" + ID + "([0-9a-f]{16})\n)?(?:" + REVOKED + "([0-9a-f ]+)\n)?");
    private static final int MAX_REVOKED = 1_000;

    public InstalledAccessRules {
        revoked = List.copyOf(revoked);
    }

    public static InstalledAccessRules read(Path file) throws IOException {
        return Files.exists(file) ? parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)) : NONE;
    }

    public static InstalledAccessRules parse(String text) {
        Matcher heading = HEADING_PATTERN.matcher(text);
        if (!heading.lookingAt()) {
            return new InstalledAccessRules(0, Optional.empty(), "", List.of(), text, true);
        }
        String rest = text.substring(heading.end());
        boolean isEdited = !heading.group(2).equals(RevisionHistory.checksum(rest));
        Matcher comments = COMMENTS.matcher(rest);
        String rules = comments.lookingAt() ? rest.substring(comments.end()) : rest;
        return new InstalledAccessRules(
                Integer.parseInt(heading.group(1)),
                Optional.ofNullable(comments.group(1)),
                isEdited ? heading.group(2) : RevisionHistory.checksum(rules),
                comments.group(2) == null
                        ? List.of()
                        : List.of(comments.group(2).split(" ")),
                rules,
                isEdited);
    }

    /** The tokens that this file revokes. Root may have put one back by hand, so an edited file revokes none. */
    public RevokedTokens revokedTokens() {
        return isEdited ? RevokedTokens.NONE : new RevokedTokens(revoked);
    }

    /**
     * The text of the file that replaces this one. It revokes the tokens that the new rules lack, unless this file was
     * edited: the operator may want to add those again.
     *
     * @param ofFolder further tokens to revoke
     */
    public String successor(int number, RevisionHistory history, String newRules, RevokedTokens ofFolder) {
        Set<String> removed = new LinkedHashSet<>(ofFolder.ids());
        removed.addAll(revoked);
        if (!isEdited) {
            removed.addAll(tokens(rules));
        }
        removed.removeAll(tokens(newRules));
        List<String> latest = List.copyOf(removed).subList(Math.max(0, removed.size() - MAX_REVOKED), removed.size());
        String rest = history.last().map(last -> ID + last.id() + "\n").orElse("")
                + (latest.isEmpty() ? "" : REVOKED + String.join(" ", latest) + "\n")
                + newRules;
        return HEADING.formatted(number, RevisionHistory.checksum(rest)) + rest;
    }

    /** This file as if it had no caller, so that its successor revokes none of their tokens. */
    InstalledAccessRules withoutCallers() {
        return new InstalledAccessRules(revision, id, checksum, revoked, "", isEdited);
    }

    /** Whether this very revision is in a history. That also proves that both belong to one cluster. */
    public boolean isIn(RevisionHistory history) {
        return history.entries().stream().anyMatch(entry -> id.equals(Optional.of(entry.id())));
    }

    /**
     * Why another revision must not replace this one. The text continues the name of that revision.
     *
     * @param trustsNumber whether a higher number is enough where release 1.1.0 has left no history
     */
    public Optional<String> objection(int number, RevisionHistory history, String newRules, boolean trustsNumber) {
        if (number < revision) {
            return Optional.of("is older than what this node has installed (revision " + number + ", not " + revision
                    + "). " + UPDATE_THE_COPY);
        }
        if (revision == 0 || isAncestorOf(history)) {
            return Optional.empty();
        }
        boolean cannotTell = cannotTell(history);
        if (cannotTell && id.isPresent() && !hasRules(newRules)) {
            return Optional.of("was written by release 1.1.0, so it can't be compared with revision " + revision
                    + " of this node. Run `coordctl setup DIR` of this release, and copy the file again");
        }
        if (cannotTell && !trustsNumber) {
            return Optional.of("can't be compared with revision " + revision + " of this node, which is older than the"
                    + " folder's history. Install the node's file once: coordinator-server install NODE.node");
        }
        return cannotTell && (number > revision || hasRules(newRules))
                ? Optional.empty()
                : Optional.of("doesn't descend from revision " + revision + " of this node: another copy of the folder"
                        + " has changed the cluster. " + UPDATE_THE_COPY);
    }

    /** Whether other rules would replace these although only their number shows that they are newer. */
    public boolean isComparedByNumber(RevisionHistory history, String newRules) {
        return revision > 0 && !isAncestorOf(history) && cannotTell(history) && !hasRules(newRules);
    }

    private boolean cannotTell(RevisionHistory history) {
        return history.entries().isEmpty()
                || (id.isEmpty() && revision < history.entries().getFirst().number());
    }

    private boolean hasRules(String other) {
        return checksum.equals(RevisionHistory.checksum(other));
    }

    /** The callers of these rules that have one of the tokens. */
    public static List<String> callersWith(RevokedTokens tokens, String rules) {
        return ListedCaller.allIn(rules).stream()
                .filter(caller -> caller.tokenIds().stream().anyMatch(tokens::contains))
                .map(ListedCaller::name)
                .toList();
    }

    /** Why rules with a revoked token must not be installed. The text continues the name of their revision. */
    public static Optional<String> objectionToTokens(RevokedTokens revokedTokens, String newRules) {
        List<String> callers = callersWith(revokedTokens, newRules);
        if (callers.isEmpty()) {
            return Optional.empty();
        }
        String name = callers.getFirst();
        return Optional.of("would bring back a token that was revoked, for " + String.join(", ", callers)
                + ". Replace this copy of the folder with the one from which the cluster was last changed. If that"
                + " one is lost, give each such caller a new token: coordctl setup DIR --remove " + name
                + " --app "
                + name + " (or --operator, --reader, --backup)");
    }

    private boolean isAncestorOf(RevisionHistory history) {
        return id.isPresent() ? isIn(history) : history.entries().stream().anyMatch(this::hasTheseRules);
    }

    private boolean hasTheseRules(RevisionEntry entry) {
        return entry.number() >= revision && entry.rulesChecksum().equals(checksum);
    }

    /** What other rules of {@code coordctl setup} change for each caller, for people. */
    public List<String> changesTo(String newRules) {
        Map<String, ListedCaller> unmatched = new TreeMap<>();
        ListedCaller.allIn(rules).forEach(caller -> unmatched.put(caller.name(), caller));
        List<String> changes = new ArrayList<>();
        for (ListedCaller next : ListedCaller.allIn(newRules)) {
            ListedCaller present = unmatched.remove(next.name());
            if (present == null) {
                changes.add("added " + next.name());
                continue;
            }
            if (!present.tokenIds().containsAll(next.tokenIds())) {
                changes.add("new token for " + next.name());
            } else if (!next.tokenIds().equals(present.tokenIds())) {
                changes.add("ended the old token of " + next.name());
            }
            if (!present.grants().equals(next.grants())) {
                changes.add("other permissions for " + next.name());
            }
        }
        unmatched.keySet().forEach(name -> changes.add("removed " + name));
        return changes;
    }

    private static Set<String> tokens(String rules) {
        return ListedCaller.allIn(rules).stream()
                .flatMap(caller -> caller.tokenIds().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
