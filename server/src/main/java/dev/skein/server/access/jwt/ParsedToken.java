package dev.skein.server.access.jwt;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.Map;
import java.util.Objects;

/** A signed JWT taken apart. Nothing in it is verified yet. */
public final class ParsedToken {

    /** The size of a gateway message. An issuer with the strict profile has a lower limit. */
    public static final int CHARS_MAX = 65_536;

    private static final String EXPECTED = "a signed JWT, HEADER.CLAIMS.SIGNATURE";

    private final SignedJWT jwt;
    private final Map<String, Object> claims;
    private final int length;

    private ParsedToken(SignedJWT jwt, Map<String, Object> claims, int length) {
        this.jwt = jwt;
        this.claims = claims;
        this.length = length;
    }

    public static ParsedToken parse(String token) throws RefusedCredential {
        checkLength(token.length(), CHARS_MAX);
        String[] parts = token.split("\\.", 6);
        if (parts.length != 3) {
            String found = parts.length == 5 ? "encrypted (JWE)" : "not three parts separated by dots";
            throw new RefusedCredential(RefusalCause.MALFORMED, "token", found, EXPECTED);
        }
        if ("none".equalsIgnoreCase(String.valueOf(object("header", parts[0]).get("alg")))) {
            throw new RefusedCredential(RefusalCause.ALGORITHM, "token alg", "none", "a signed token");
        }
        SignedJWT jwt;
        try {
            jwt = SignedJWT.parse(token);
        } catch (ParseException | RuntimeException malformed) {
            throw new RefusedCredential(RefusalCause.MALFORMED, "token", "an invalid header or no signature", EXPECTED);
        }
        if (jwt.getHeader().getCriticalParams() != null || !jwt.getHeader().isBase64URLEncodePayload()) {
            throw new RefusedCredential(RefusalCause.MALFORMED, "token header", "crit or b64", "no JWS extensions");
        }
        return new ParsedToken(jwt, object("claims", parts[1]), token.length());
    }

    /** The claim {@code sub}, without a check of the signature. Empty if the text is no token with a subject. */
    public static String unverifiedSubject(String token) {
        try {
            return !token.isEmpty() && parse(token).claims.get("sub") instanceof String subject ? subject : "";
        } catch (RefusedCredential malformed) {
            return "";
        }
    }

    /** Decodes the header or the claims. */
    public static Map<String, Object> object(String name, String base64) throws RefusedCredential {
        try {
            return JoseJson.object(new Base64URL(base64).decodeToString());
        } catch (ParseException malformed) {
            throw new RefusedCredential(
                    RefusalCause.MALFORMED, "token " + name, String.valueOf(malformed.getMessage()), EXPECTED);
        }
    }

    public static void checkLength(int length, int lengthMax) throws RefusedCredential {
        if (length > lengthMax) {
            throw new RefusedCredential(
                    RefusalCause.TOO_LARGE, "token", length + " characters", "at most " + lengthMax);
        }
    }

    public JWSHeader header() {
        return jwt.getHeader();
    }

    /** The header's {@code kid}; empty without one. */
    public String keyId() {
        return Objects.requireNonNullElse(header().getKeyID(), "");
    }

    byte[] signingInput() {
        return jwt.getSigningInput();
    }

    Base64URL signature() {
        return jwt.getSignature();
    }

    public Map<String, Object> claims() {
        return claims;
    }

    public int length() {
        return length;
    }
}
