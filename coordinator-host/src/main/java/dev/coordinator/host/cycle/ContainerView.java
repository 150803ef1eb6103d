package dev.coordinator.host.cycle;

import com.google.common.primitives.Ints;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A pool in the form of Cycle's container and its instances.
 *
 * @param caller empty if it belongs to another pool
 * @param isCallerPrimary by its own check-ins. The pool also shows its id while an earlier incarnation holds the lease
 */
record ContainerView(
        Pool pool, List<Instance> members, Optional<CycleIdentity> caller, boolean isCallerPrimary, Instant now) {

    JsonObject container() {
        JsonObject ha = object(
                "primary", members.stream().filter(this::isPrimary).findFirst().map(this::primary));
        ha.addProperty("enable", true);
        JsonObject container = object("ha", Optional.of(ha));
        container.addProperty("id", pool.getName());
        container.addProperty("identifier", pool.getName());
        container.addProperty("name", pool.getName());
        container.addProperty("instances", instances().size());
        if (pool.hasSettings()) {
            long millis = pool.getSettings().getLeaseTtlMs();
            JsonObject elections = new JsonObject();
            elections.addProperty("stale_primary_deadline", millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms");
            container.add("config", object("deploy", Optional.of(object("ha_elections", Optional.of(elections)))));
        }
        return container;
    }

    private JsonObject primary(Instance member) {
        JsonObject primary = new JsonObject();
        primary.addProperty("instance_id", member.getInstanceId());
        primary.addProperty(
                "priority",
                Objects.requireNonNullElse(
                        Ints.tryParse(member.getLabelsOrDefault(CycleInstance.PRIORITY_LABEL, "")),
                        member.getPriority()));
        primary.addProperty("elected", elected());
        primary.addProperty("last_checkin", lastCheckIn(member));
        return primary;
    }

    /** The caller comes first, also before its first check-in: that is when a program looks for its id. */
    JsonArray instances() {
        JsonArray list = new JsonArray();
        caller.ifPresent(own -> list.add(instance(
                own.instanceId(),
                own.hostname(),
                members.stream().filter(this::isCaller).findFirst())));
        members.stream()
                .filter(member -> !isCaller(member) && !member.getLeft())
                .forEach(member -> list.add(instance(member.getInstanceId(), hostname(member), Optional.of(member))));
        return list;
    }

    /** No other instance has the caller's host name, or the program could take that instance's id, and its role. */
    private String hostname(Instance other) {
        String reported = other.getLabelsOrDefault(CycleInstance.HOSTNAME_LABEL, other.getInstanceId());
        return caller.filter(own -> own.hostname().equalsIgnoreCase(reported)).isPresent()
                ? other.getInstanceId() + "@" + reported
                : reported;
    }

    private JsonObject instance(String id, String hostname, Optional<Instance> member) {
        JsonObject instance = object("ha", member.map(_ -> withTimes(new JsonObject(), member)));
        instance.addProperty("id", id);
        instance.addProperty("container_id", pool.getName());
        instance.addProperty("hostname", hostname);
        return withTimes(instance, member);
    }

    private JsonObject withTimes(JsonObject target, Optional<Instance> member) {
        target.addProperty("last_checkin", member.map(this::lastCheckIn).orElse(null));
        target.addProperty("elected_primary", member.filter(this::isPrimary).isPresent() ? elected() : null);
        return target;
    }

    private boolean isCaller(Instance member) {
        return caller.filter(own -> own.instanceId().equals(member.getInstanceId()))
                .isPresent();
    }

    private boolean isPrimary(Instance member) {
        return member.getInstanceId().equals(pool.getPrimary().getInstanceId())
                && (isCallerPrimary || !isCaller(member));
    }

    private String elected() {
        var since = pool.getPrimary().getSince();
        return Instant.ofEpochSecond(since.getSeconds(), since.getNanos()).toString();
    }

    private String lastCheckIn(Instance member) {
        return now.minusMillis(member.getLastCheckInAgoMs()).toString();
    }

    private static JsonObject object(String field, Optional<JsonObject> value) {
        JsonObject object = new JsonObject();
        object.add(field, value.isPresent() ? value.get() : JsonNull.INSTANCE);
        return object;
    }
}
