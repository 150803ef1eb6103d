package dev.coordinator.client.resource;

import java.time.Instant;

/**
 * Content of a signed fencing token that has been verified.
 *
 * @param cluster id of the cluster that signed it
 * @param pool name of the pool
 * @param instance id of the instance that was primary
 * @param epoch from 1 to 2^53 - 1; the resource must still compare it with the highest that it has accepted
 * @param expires when the token expires, by the clock of the node that signed it
 */
public record FencingToken(String cluster, String pool, String instance, long epoch, Instant expires) {}
