package dev.coordinator.gateway.http;

import dev.coordinator.gateway.http.RequestDispatcher.Client;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Map;

/**
 * Request with its route's variables.
 *
 * @param path values of the variables, still encoded
 * @param content body; valid only while the request is being handled
 */
record GatewayRequest(
        RequestTarget requestTarget, Map<String, String> path, HttpHeaders headers, ByteBuf content, Client client) {}
