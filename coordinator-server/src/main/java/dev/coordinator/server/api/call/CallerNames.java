package dev.coordinator.server.api.call;

import dev.coordinator.lease.PoolShare;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Names of the callers that this node has seen lately. The state has only their accounts. Safe for use by any thread. */
public final class CallerNames {

    private static final int MAX_REMEMBERED = 4096;

    private final Map<Integer, String> byAccount = new ConcurrentHashMap<>();

    int accountOf(Caller caller) {
        String name = caller.quotaKey().name();
        int account = PoolShare.accountOf(name);
        if (!byAccount.containsKey(account)) {
            if (byAccount.size() >= MAX_REMEMBERED) {
                byAccount.clear();
            }
            byAccount.put(account, name);
        }
        return account;
    }

    /**
     * Returns the name of the caller with this account.
     *
     * @param listed the principals of the access rules, which need not have called this node
     */
    public Optional<String> nameOf(int account, Collection<String> listed) {
        return Optional.ofNullable(byAccount.get(account))
                .or(() -> listed.stream()
                        .filter(name -> PoolShare.accountOf(name) == account)
                        .findFirst());
    }
}
