/**
 * DNS server of a node: the addresses of primaries and live instances, for programs that can only resolve names.
 *
 * <p>{@code DnsQuery} decodes a query and encodes its response, {@code DnsZone} knows the names, {@code PoolQuestion}
 * answers from the state of a pool.
 *
 * <p><b>May import</b> {@code config}, {@code auth}, {@code replication}, {@code cluster} and {@code lease}.
 */
@NullMarked
package dev.coordinator.server.dns;

import org.jspecify.annotations.NullMarked;
