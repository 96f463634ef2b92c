package dev.skein.server.config.allow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares text only. No name is resolved and nothing is sent. */
class AllowListTest {

    @ParameterizedTest
    @CsvSource({
        "https://app.example/hooks,  https://app.example/hooks,            true",
        "https://app.example/hooks,  https://app.example/hooks/chat?a=/b,  true",
        "https://app.example/hooks,  HTTPS://APP.example:443/hooks,        true",
        "https://app.example/hooks,  https://app.example/hooks-admin,      false",
        "https://app.example/hooks,  https://app.example/Hooks,            false",
        "https://app.example/hooks,  https://app.example/?/hooks,          false",
        "https://app.example/hooks,  http://app.example:443/hooks,         false",
        "https://app.example/hooks,  https://app.example:8443/hooks,       false",
        "https://app.example/hooks/, https://app.example/hooks,            false",
        "https://app.example,        https://app.example,                  true",
        "https://app.example,        https://app.example/any/path,         true",
        "https://app.example,        https://app.example.other.example/,   false",
        "https://app.example,        https://sub.app.example/,             false",
        "https://*.app.example,      https://a.b.app.example/,             true",
        "https://*.app.example,      https://app.example/,                 false",
        "https://*.app.example,      https://otherapp.example/,            false",
        "http://127.0.0.1:*,         http://127.0.0.1:8080/x,              true",
        "http://127.0.0.1:*,         http://localhost:8080/x,              false",
        "http://127.0.0.1:80,        http://127.0.0.1:8080/,               false",
        "http://[::1]:*/in,          http://[::1]:8080/in,                 true",
        "http://my_app:3000,         http://MY_app:3000/in,                true",
        "http://my_app:3000,         http://my_app/in,                     false",
        "http://my_app:*,            http://other_app:3000/,               false",
    })
    void comparesSchemeHostPortAndWholePathSegments(String entry, String url, boolean allowed) {
        assertEquals(allowed, AllowList.of(List.of(entry)).allows(Destination.parse(url)));
    }

    @Test
    void anEmptyListAllowsNothing() {
        assertFalse(AllowList.of(List.of()).allows(Destination.parse("https://app.example/")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "app.example/hooks",
                "ftp://app.example/",
                "http://user@my_app/",
                "http://my_app:65536/",
                "https://my_app/",
                "https:///hooks",
                "https://app.example@other.example/",
                "https://other.example#@app.example/",
                "https://app.example\\@other.example/",
                "https://app.example:0/",
                "https://app.example:65536/",
                "https://app.example/hooks/../admin",
                "https://app.example/hooks/..",
                "https://app.example/hooks/..;/admin",
                "https://app.example/hooks/%2E%2e/admin",
                "https://app.example/hooks/..%2fadmin",
                "https://app.example/hooks/%252e",
                "https://app.example/hooks/a%0d%0a",
                "https://app.example/hooks\n",
                "https://app.example/grüße",
            })
    void refusesAUrlThatIsMalformedOrAmbiguous(String url) {
        String text = assertThrows(IllegalArgumentException.class, () -> Destination.parse(url))
                .getMessage();
        assertTrue(text.matches("webhook\\.url: .+ \\(expected: .+\\)"), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "https://*",
                "https://a*.example",
                "https://app.example/*",
                "https://app.example?a",
                "https://app.example:1:*",
                "http://my_app:1:*",
                "https://user@app.example",
            })
    void refusesAMalformedEntry(String entry) {
        assertFalse(AllowList.isEntry(entry));
    }

    @Test
    void showsNoCredentialOfAUrl() {
        assertEquals(
                "https://app.example/in",
                Destination.parse("https://app.example/in?token=hidden").toString());
        String text = assertThrows(
                        IllegalArgumentException.class,
                        () -> Destination.parse("https://user:hidden@app.example/?token=hidden"))
                .getMessage();
        assertFalse(text.contains("hidden"), text);
    }
}
