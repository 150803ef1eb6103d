package dev.coordinator.server.revision;

import com.google.common.hash.Hashing;
import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevisionHistory.RevisionEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The access file of a node that was installed from a node file. Comments in its first lines name its revision, and the
 * tokens that earlier revisions had. A checksum shows whether the operator has edited it.
 *
 * @param revision 0 if the file is missing, or was written by hand
 * @param id of the revision; empty if release 1.1.0 wrote the node file or installed it
 * @param checksum of the rules as they were installed
 * @param revoked beginnings of the hashes of tokens that were removed, the oldest first
 * @param rules the text after these comments
 */
public record InstalledAccessRules(
        int revision, Optional<String> id, String checksum, List<String> revoked, String rules, boolean isEdited) {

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
    private static final Pattern TOKEN = Pattern.compile("sha256:([0-9a-f]{12})[0-9a-f]*");
    private static final Pattern PRINCIPAL =
            Pattern.compile("- name: \"([\\w.-]+)\"\n +tokens:\n +- hash: (sha256:\\w+)");
    private static final Pattern GRANT = Pattern.compile("- \\{to: \\[\"([\\w.-]+)\"], (.*)");
    private static final int MAX_REVOKED = 1_000;

    public InstalledAccessRules {
        revoked = List.copyOf(revoked);
    }

    public static InstalledAccessRules read(Path file) throws IOException {
        return Files.exists(file)
                ? parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                : new InstalledAccessRules(0, Optional.empty(), "", List.of(), "", false);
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

    /** The text of the file that replaces this one. */
    public String successor(int number, RevisionHistory history, String newRules) {
        return successor(number, history.last().map(RevisionEntry::id), newRules);
    }

    /**
     * The text of this file without certain tokens; empty if it has none of them. Their callers stay, each with a hash
     * for which no token is known.
     *
     * @param beginnings of their hashes
     */
    Optional<String> withoutTokens(List<String> beginnings) {
        String newRules = withoutTokens(rules, beginnings);
        return newRules.equals(rules) ? Optional.empty() : Optional.of(successor(revision, id, newRules));
    }

    /** Like {@link #withoutTokens(List)}, for rules without the comments of an installed file. */
    static String withoutTokens(String rules, List<String> beginnings) {
        Set<String> unwanted = Set.copyOf(beginnings);
        return TOKEN.matcher(rules)
                .replaceAll(token -> unwanted.contains(token.group(1))
                        ? "sha256:" + Hashing.sha256().hashString("revoked " + token.group(), StandardCharsets.UTF_8)
                        : token.group());
    }

    private String successor(int number, Optional<String> newId, String newRules) {
        Set<String> removed = new LinkedHashSet<>(revoked);
        removed.addAll(tokens(rules));
        removed.removeAll(tokens(newRules));
        List<String> latest = List.copyOf(removed).subList(Math.max(0, removed.size() - MAX_REVOKED), removed.size());
        String rest = newId.map(each -> ID + each + "\n").orElse("")
                + (latest.isEmpty() ? "" : REVOKED + String.join(" ", latest) + "\n")
                + newRules;
        return HEADING.formatted(number, RevisionHistory.checksum(rest)) + rest;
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
        if (hasRevoked(newRules)) {
            return Optional.of("would bring back a token that was revoked. " + UPDATE_THE_COPY);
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
                || (id.isEmpty() && revision < history.entries().get(0).number());
    }

    private boolean hasRules(String other) {
        return checksum.equals(RevisionHistory.checksum(other));
    }

    /** Whether other rules have a token that was revoked here. */
    public boolean hasRevoked(String newRules) {
        return !Collections.disjoint(revoked, tokens(newRules));
    }

    /** The callers of other rules whose tokens were revoked here. */
    public List<String> revokedCallers(String newRules) {
        return byName(PRINCIPAL, newRules).entrySet().stream()
                .filter(caller -> hasRevoked(caller.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isAncestorOf(RevisionHistory history) {
        return id.isPresent() ? isIn(history) : history.entries().stream().anyMatch(this::hasTheseRules);
    }

    private boolean hasTheseRules(RevisionEntry entry) {
        return entry.number() >= revision && entry.rulesChecksum().equals(checksum);
    }

    /** What other rules of {@code coordctl setup} change for each caller, for people. */
    public List<String> changesTo(String newRules) {
        Map<String, String> tokens = byName(PRINCIPAL, rules);
        Map<String, String> newTokens = byName(PRINCIPAL, newRules);
        Map<String, String> grants = byName(GRANT, rules);
        Map<String, String> newGrants = byName(GRANT, newRules);
        List<String> changes = new ArrayList<>();
        newTokens.forEach((name, token) -> {
            if (!tokens.containsKey(name)) {
                changes.add("added " + name);
                return;
            }
            if (!token.equals(tokens.get(name))) {
                changes.add("new token for " + name);
            }
            if (!grants.getOrDefault(name, "").equals(newGrants.get(name))) {
                changes.add("other permissions for " + name);
            }
        });
        tokens.keySet().stream()
                .filter(name -> !newTokens.containsKey(name))
                .forEach(name -> changes.add("removed " + name));
        return changes;
    }

    private static Map<String, String> byName(Pattern pattern, String rules) {
        Map<String, String> found = new TreeMap<>();
        pattern.matcher(rules).results().forEach(each -> found.put(each.group(1), each.group(2)));
        return found;
    }

    private static List<String> tokens(String rules) {
        return TOKEN.matcher(rules).results().map(token -> token.group(1)).toList();
    }
}
