package dev.skein.server.gateway.api;

import dev.skein.server.gateway.http.Targets;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the API key of a request to the server API, in the places where Centrifugo looks. */
final class ApiKeyHeaders {

    private static final Pattern SCHEME =
            Pattern.compile("apikey[ \t]+(.*)", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private ApiKeyHeaders() {}

    /** The key in {@code X-API-Key} or else in {@code Authorization}, then the one in the query. None is empty. */
    static List<String> offered(HttpRequest request, QueryStringDecoder target) {
        String header = request.headers().get("X-API-Key", "");
        if (header.isEmpty()) {
            Matcher authorization = SCHEME.matcher(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""));
            header = authorization.matches() ? authorization.group(1) : "";
        }
        // Netty decodes header bytes as ISO 8859-1.
        String decoded = new String(header.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return Stream.of(decoded, Targets.text(target, "api_key").orElse(""))
                .map(String::strip)
                .filter(key -> !key.isEmpty())
                .toList();
    }
}
