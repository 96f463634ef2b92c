package dev.skein.server.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The headers that common reverse proxies send. */
class SameOriginTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    true  | http://a.example:7300  | a.example:7300 | Accept            | */*
                    true  | https://a.example      | A.example      | Accept            | */*
                    true  | https://a.example      | a.example:443  | Accept            | */*
                    true  | https://a.example:8443 | a.example      | X-Forwarded-Port  | 8443
                    true  | https://a.example      | 10.0.0.1:7300  | X-Forwarded-Host  | a.example, inner
                    true  | https://a.example:8443 | 10.0.0.1:7300  | Forwarded         | for=x;host="a.example:8443"
                    true  | https://a.example      | 10.0.0.1:7300  | Sec-Fetch-Site    | same-origin
                    false | https://b.example      | a.example      | Sec-Fetch-Site    | same-site
                    false | https://a.example:8443 | a.example      | Accept            | */*
                    false | http://a.example       | a.example      | X-Forwarded-Proto | https
                    false | https://b.example      | 10.0.0.1:7300  | X-Forwarded-Host  | a.example
                    false | null                   | a.example      | Sec-Fetch-Site    | same-origin
                    """)
    void recognisesItsOwnPages(boolean expected, String origin, String host, String header, String value) {
        HttpHeaders headers =
                new DefaultHttpHeaders().set("Origin", origin).set("Host", host).set(header, value);

        assertEquals(expected, SameOrigin.matches(headers, false));
    }
}
