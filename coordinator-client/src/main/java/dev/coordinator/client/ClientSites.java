package dev.coordinator.client;

import dev.coordinator.client.internal.OwnSite;
import java.util.List;
import java.util.Optional;

/**
 * What a client knows about sites.
 *
 * @param own the site of members that name none themselves
 * @param file names the sites of the nodes
 */
record ClientSites(Optional<String> own, Optional<ConnectionFile> file) {

    static final ClientSites NONE = new ClientSites(Optional.empty(), Optional.empty());

    /** Returns the member with the label of its site, if that is known. */
    Member labelled(Member member) {
        return own.isEmpty() || member.labels().containsKey(OwnSite.LABEL)
                ? member
                : member.label(OwnSite.LABEL, own.get());
    }

    /** Returns the nodes in the site of a labelled member. */
    List<Endpoint> nodesNear(Member member) {
        String site = member.labels().getOrDefault(OwnSite.LABEL, "");
        return file.map(known -> known.endpointsIn(site)).orElse(List.of());
    }
}
