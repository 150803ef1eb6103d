package dev.coordinator.host.guard;

import com.google.common.reflect.Reflection;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Membership without a cluster, which only keeps the labels that {@link SupervisedWork} reports. */
public final class FakeMembership {

    private static final MemberStatus STATUS =
            new MemberStatus(MemberRole.UNKNOWN, "", Optional.empty(), List.of(), false, Optional.empty());

    private volatile Member member = Member.of("shop", "h1");

    public Membership membership() {
        return Reflection.newProxy(Membership.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "update" -> {
                member = (Member) arguments[0];
                yield member;
            }
            case "member" -> member;
            case "status" -> STATUS;
            case "lease" -> Optional.empty();
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    public Map<String, String> labels() {
        return member.labels();
    }
}
