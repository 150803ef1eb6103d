package dev.coordinator.cli.setup;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import dev.coordinator.common.text.RevokedTokens;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that was ever removed from the folder's inventory. It has a file of its own, because earlier releases would drop it
 * from the inventory.
 *
 * @param names of nodes, callers and aliases, by which a repeated {@code --remove} differs from a typing error
 */
record Removals(RevokedTokens tokens, Set<String> names) {

    static final String FILE = "removed.txt";
    static final Removals NONE = new Removals(RevokedTokens.NONE, Set.of());

    private static final String TOKEN = "token ";
    private static final String NAME = "name ";

    Removals {
        names = ImmutableSortedSet.copyOf(names);
    }

    /** @throws IllegalArgumentException if the text is damaged; the message continues the file's name */
    static Removals parse(String text) {
        List<String> tokens = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index);
            if (line.startsWith(TOKEN) && RevokedTokens.isId(line.substring(TOKEN.length()))) {
                tokens.add(line.substring(TOKEN.length()));
            } else if (line.startsWith(NAME)) {
                names.add(line.substring(NAME.length()));
            } else if (!line.isEmpty()) {
                throw new IllegalArgumentException(
                        "is damaged at line " + (index + 1) + ". Restore it from your backup of the folder");
            }
        }
        return new Removals(new RevokedTokens(tokens), Set.copyOf(names));
    }

    String text() {
        return Stream.concat(
                        tokens.ids().stream().map(id -> TOKEN + id),
                        names.stream().map(name -> NAME + name))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    Removals withTokens(Collection<String> ids) {
        return new Removals(tokens.with(ids), names);
    }

    /** Adds what the one inventory has, and the other lacks. */
    Removals withDifference(Inventory before, Inventory after) {
        return new Removals(
                tokens.with(Sets.difference(before.tokenIds(), after.tokenIds())),
                Sets.union(names, Sets.difference(before.names(), after.names())));
    }
}
