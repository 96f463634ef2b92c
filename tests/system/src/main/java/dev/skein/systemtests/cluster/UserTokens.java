package dev.skein.systemtests.cluster;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** Signs users' tokens with a cluster's shared secret. */
public record UserTokens(String secret) {

    /** Valid for 23 hours. Its user is also its id. */
    public String sign(String user, Instant now, Map<String, Object> moreClaims) {
        long second = now.getEpochSecond();
        Map<String, Object> claims = new HashMap<>(moreClaims);
        claims.putAll(Map.of("sub", user, "jti", user, "aud", "skein", "iat", second - 1, "exp", second + 23 * 3_600));
        try {
            JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims));
            token.sign(new MACSigner(secret));
            return token.serialize();
        } catch (JOSEException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
