package dev.coordinator.gateway.http;

import java.util.List;

/** Generator of the page at {@code /api}, which describes each route. */
final class ApiHtmlPage {

    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>Coordinator: HTTP API</title>
            <style>
            :root { color-scheme: light dark }
            body { font: 16px/1.5 system-ui, sans-serif; max-width: 64rem; margin: 2rem auto; padding: 0 1rem }
            code, pre { font: 14px/1.5 ui-monospace, monospace }
            pre { padding: 1rem; overflow-x: auto; border: 1px solid; border-radius: .3rem }
            table { border-collapse: collapse; width: 100% }
            td, th { text-align: left; vertical-align: top; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #8886 }
            </style>
            </head>
            <body>
            <h1>Coordinator: HTTP API</h1>
            <p>Coordinator keeps exactly one primary among the instances of an application. A complete check-in:</p>
            <pre>curl -X POST http://HOST:PORT/v1/pools/billing/instances/$(uname -n):checkIn</pre>
            <p>Check in again within <code>nextCheckInMs</code>. Your instance is primary while <code>role</code> is
            <code>ROLE_PRIMARY</code>, for <code>leaseValidMs</code> counted from the moment before you sent the request.</p>
            <p>OpenAPI description: <a href="openapi.json">openapi.json</a></p>
            <table>
            <tr><th>Request</th><th>Description</th></tr>
            """;

    private ApiHtmlPage() {}

    static String html(
            List<RpcRoute> rpcRoutes, List<LoadBalancerProbe> loadBalancerProbes, ProtoComments protoComments) {
        StringBuilder page = new StringBuilder(HEAD);
        rpcRoutes.forEach(rpcRoute ->
                page.append(row(rpcRoute, protoComments.of(rpcRoute.descriptor().getFullName()))));
        loadBalancerProbes.forEach(
                loadBalancerProbe -> page.append(row(loadBalancerProbe.rpcRoute(), loadBalancerProbe.comment())));
        return page.append("</table>\n</body>\n</html>\n").toString();
    }

    private static String row(RpcRoute rpcRoute, String comment) {
        return "<tr><td><code>" + rpcRoute.httpMethod() + ' '
                + escaped(rpcRoute.path().toString()) + "</code></td><td>" + escaped(CommentSentences.first(comment))
                + ".</td></tr>\n";
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
