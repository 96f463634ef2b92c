package dev.skein.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.codahale.metrics.MetricRegistry;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.config.SkeinConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The optional settings of node.access, from the configuration's text to the verdict. */
class IssuersTest {

    private static final long NOW = 1_800_000_000L;
    private static final Tokens ISSUER = new Tokens();
    private static final String CENTRIFUGO = "tokens: {secret: secret, profile: centrifugo}";

    @TempDir
    private Path directory;

    private final TestClock time = new TestClock(NOW * 1_000);
    private MetricRegistry metrics = new MetricRegistry();

    @ParameterizedTest
    @ValueSource(strings = {"HS256", "HS384", "HS512"})
    void aSharedSecretOfAnyLengthVerifiesATokenWithOnlySubAndExp(String algorithm) throws Exception {
        String claims = "{\"sub\":\"42\",\"exp\":" + (NOW + 7 * 86_400) + "}";
        for (String secret :
                List.of("s", "gr\u00fcn", "x".repeat(63), "x".repeat(64), "x".repeat(65), "x".repeat(129))) {
            AccessControl access = start("tokens: {secret: " + secret + ", profile: centrifugo}");

            assertEquals(
                    "42",
                    caller(access, Tokens.withSecret(algorithm, secret, claims)).user());
            assertCause("signature", access, Tokens.withSecret(algorithm, secret + "x", claims));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'sub':'a'}",
                "{'sub':'a','aud':'other','iss':'anyone','meta':{'x':1},'jti':''}",
                "{'sub':'a','exp':1800000060.5,'iat':1900000000}",
                "{'sub':'a','exp':'1800000060'}",
                "{'sub':'a','exp':1800000060000,'expire_at':1800000060000}",
                "{'sub':'a','exp':null,'info':null,'channels':null,'subs':null,'channel':'','caps':null}"
            })
    void centrifugosProfileAcceptsWhatCentrifugoAcceptsAndTheStrictOneDoesNot(String claims) throws Exception {
        assertEquals("a", caller(start(CENTRIFUGO), token(claims)).user());
        refusal(start("tokens: {secret: secret, audience: skein, allow: ['subscribe=*']}"), token(claims));
    }

    @Test
    void aTokenWithoutCapsGetsTheIssuersDefaultsAndAnAnonymousOneThoseOfGuests() throws Exception {
        AccessControl access = start("tokens: {secret: secret, profile: centrifugo, allow: ['subscribe=chat:*']},"
                + " guests: {allow: ['subscribe=news:*']}");
        Caller user = caller(access, token("{'sub':'a'}"));
        Caller anonymous = caller(access, token("{'sub':''}"));
        Caller narrow = caller(access, token("{'sub':'a','caps':[{'channels':'chat:a','permissions':['subscribe']}]}"));

        assertNull(user.may(Permission.PERMISSION_SUBSCRIBE, "chat:b"));
        assertNotNull(user.may(Permission.PERMISSION_PUBLISH, "chat:b"));
        assertNotNull(narrow.may(Permission.PERMISSION_SUBSCRIBE, "chat:b"));
        assertEquals("", anonymous.user());
        assertNotNull(anonymous.may(Permission.PERMISSION_SUBSCRIBE, "chat:b"));
        assertNull(anonymous.may(Permission.PERMISSION_SUBSCRIBE, "news:b"));
        assertNotNull(anonymous.may(Permission.PERMISSION_SUBSCRIBE, "news:$private"));
        assertNotNull(caller(start(CENTRIFUGO), token("{'sub':'a'}")).may(Permission.PERMISSION_SUBSCRIBE, "chat:b"));
    }

    @Test
    void expireAtEndsTheConnectionAndExpEndsTheToken() throws Exception {
        AccessControl access = start(CENTRIFUGO);
        String token = token("{'sub':'a','exp':" + (NOW + 10) + ",'expire_at':0}");
        Caller endless = caller(access, token);
        assertEquals(
                5_000,
                caller(access, token("{'sub':'a','expire_at':" + (NOW + 5) + "}"))
                        .expiresInMillis());

        time.advance(Duration.ofSeconds(10));

        assertNull(endless.problem());
        assertCause("expired", access, token);
        assertCause("expired", access, token("{'sub':'a','exp':0}"));
    }

    @Test
    void subsReplacesChannelsAndTheUserMayComeFromAnotherClaim() throws Exception {
        AccessControl access = start("tokens: {secret: secret, profile: centrifugo, userClaim: user_id}");

        Caller caller = caller(access, token("{'user_id':7,'sub':'x','channels':['a'],'subs':{'b':null}}"));

        assertEquals("7", caller.user());
        assertEquals(Set.of("b"), caller.connectionClaims().channels().keySet());
    }

    @Test
    void requiredClaimsAndALifetimeTightenTheProfile() throws Exception {
        AccessControl access =
                start("tokens: {secret: secret, profile: centrifugo, requiredClaims: [sub], lifetimeMax: 1h}");

        caller(access, token("{'sub':'a','exp':" + (NOW + 3_600) + "}"));
        assertCause("claims", access, token("{'sub':'','exp':" + (NOW + 60) + "}"));
        assertCause("lifetime", access, token("{'sub':'a'}"));
        assertCause("lifetime", access, token("{'sub':'a','iat':" + (NOW + 7_000) + ",'exp':" + (NOW + 7_200) + "}"));
    }

    @Test
    void eachIssuerHasItsOwnKeysRulesAndTokenTypes() throws Exception {
        Path jwks = Files.writeString(directory.resolve("jwks"), ISSUER.jwks());
        AccessControl access =
                start("tokens: {jwks: " + jwks + ", audience: " + Tokens.AUDIENCE + ", issuer: idp}, issuers: ["
                        + "{secret: secret, profile: centrifugo, accepts: connection},"
                        + "{secret: other, profile: centrifugo, accepts: subscription}]");
        Map<String, String> claims = Tokens.claims(time.wallMillis());
        claims.put("iss", "\"idp\"");
        String subscription = "{\"sub\":\"a\",\"channel\":\"c\"}";

        caller(access, ISSUER.token("rs", claims));
        caller(access, token("{'sub':'a'}"));
        assertInstanceOf(
                ChannelVerdict.Granted.class, access.channelToken(Tokens.withSecret("HS256", "other", subscription)));
        assertInstanceOf(ChannelVerdict.Refused.class, access.channelToken(token(subscription)));
        assertCause("token_type", access, Tokens.withSecret("HS256", "other", "{}"));
        claims.remove("caps");
        assertCause("claims", access, ISSUER.token("rs", claims));
    }

    @Test
    void aPemPublicKeyVerifiesTokensWithAnyKid() throws Exception {
        Map<String, PublicKey> keys = Map.of("rs", ISSUER.rsa.toPublicKey(), "es", ISSUER.curve.toPublicKey());
        for (String kid : keys.keySet()) {
            Path pem = Files.writeString(
                    directory.resolve("key.pem"),
                    "-----BEGIN PUBLIC KEY-----\n"
                            + Base64.getMimeEncoder()
                                    .encodeToString(keys.get(kid).getEncoded()) + "\n-----END PUBLIC KEY-----\n");
            AccessControl access = start("tokens: {publicKey: " + pem + ", profile: centrifugo}");

            assertEquals(
                    "a",
                    caller(access, ISSUER.token(kid, Map.of("sub", "\"a\""))).user());
            assertCause("algorithm", access, Tokens.withSecret("HS256", Files.readString(pem), "{}"));
        }
    }

    @Test
    void replacingASecretFileOrAKeyFileEndsWhatTheOldOneGranted() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), "\ufeffsecret \r\n\r\n");
        AccessControl access =
                start("tokens: {secretFile: " + file + ", profile: centrifugo}, apiKeys: [{keyFile: " + file + "}]");
        Caller user = caller(access, token("{'sub':'a'}"));
        Caller backend = caller(access, access.authenticateApiKeys(List.of("wrong", "secret")));

        Files.writeString(file, "");
        access.reload();
        assertNull(user.problem());
        assertNull(backend.problem());

        Files.writeString(file, "next");
        access.reload();
        assertNotNull(user.problem());
        assertNotNull(backend.problem());
        assertCause("signature", access, token("{'sub':'a'}"));
        caller(access, access.authenticate("apikey next"));
    }

    @Test
    void aRevokedUserNeedsANewTokenWithIat() throws Exception {
        AccessControl access = start(CENTRIFUGO);
        access.update(ControlState.newBuilder()
                .setVersion(2)
                .addTokenRevocations(
                        TokenRevocation.newBuilder().setSubject("a").setBeforeMs(time.wallMillis()))
                .build());

        assertCause("revoked", access, token("{'sub':'a'}"));
        assertCause("revoked", access, token("{'sub':'a','iat':" + NOW * 1_000 + "}"));
        caller(access, token("{'sub':'a','iat':" + NOW + "}"));
    }

    @Test
    void theClientPortTakesNoGuestAndGatewayCredentialsOnlyIfAsked() throws Exception {
        String guests = ", guests: {allow: ['subscribe=*']}";
        AccessControl closed = start(CENTRIFUGO + ", apiKeys: [{key: k}]" + guests);
        AccessControl open = start(
                "tokens: {secret: secret, profile: centrifugo, clientPort: true}, apiKeys: [{key: k, clientPort: true}]"
                        + guests);

        for (String credential : List.of("Bearer " + token("{'sub':'a'}"), "apikey k")) {
            assertInstanceOf(AccessVerdict.Refused.class, closed.authenticate(credential, true));
            assertInstanceOf(AccessVerdict.Granted.class, open.authenticate(credential, true));
        }
        assertInstanceOf(AccessVerdict.Refused.class, open.authenticate(null, true));
        assertInstanceOf(AccessVerdict.Refused.class, open.authenticate("Bearer " + token("{}"), true));
        assertInstanceOf(AccessVerdict.Granted.class, open.authenticate(null));
        assertInstanceOf(AccessVerdict.Refused.class, start(CENTRIFUGO).authenticate(null));
    }

    @Test
    void refusalsAreCountedByCause() throws Exception {
        AccessControl access = start("tokens: {secret: secret, profile: centrifugo, issuer: i, audience: a}");
        Map<String, String> tokens = Map.of(
                "malformed", "nonsense",
                "too_large", "a".repeat(10_000_000),
                "algorithm", Tokens.encoded("{\"alg\":\"none\"}") + ".e30.",
                "issuer", token("{'aud':'a'}"),
                "audience", token("{'iss':'i'}"),
                "claims", token("{'iss':'i','aud':'a','sub':7}"),
                "token_type", token("{'iss':'i','aud':'a','channel':'c'}"),
                "expired", token("{'iss':'i','aud':'a','exp':" + NOW + "}"),
                "not_yet_valid", token("{'iss':'i','aud':'a','nbf':" + (NOW + 60) + "}"));

        tokens.forEach((cause, token) -> {
            assertCause(cause, access, token);
            assertEquals(1, metrics.meter("auth.refused{cause=" + cause + "}").getCount(), cause);
        });
    }

    @Test
    void deeplyNestedClaimsAndHeadersAreNamed() throws Exception {
        AccessControl access = start(CENTRIFUGO);
        String nested = "{\"info\":" + "[".repeat(20_000) + "]".repeat(20_000) + "}";

        for (String token : List.of(token(nested), Tokens.encoded(nested) + ".e30.c2ln")) {
            assertTrue(refusal(access, token).getText().contains("nested deeper than 255 levels"));
        }
    }

    @Test
    void eachCauseIsLoggedOnceAMinuteOnOneLineWithoutTheToken() throws Exception {
        AccessControl access = start("tokens: {secret: secret, profile: centrifugo, issuer: i}");
        String token = token("{'iss':'a\\nforged line'}");
        Logger logger = (Logger) LoggerFactory.getLogger(RefusalCounts.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            refusal(access, token);
            refusal(access, token);
            refusal(access, "nonsense");
            time.advance(Duration.ofMinutes(1));
            refusal(access, token);
        } finally {
            logger.detachAppender(lines);
        }

        assertEquals(3, lines.list.size());
        String last = lines.list.get(2).getFormattedMessage();
        assertTrue(last.contains("cause issuer (3 since start"), last);
        assertFalse(last.contains("\n") || last.contains(token), last);
    }

    private AccessControl start(String access) throws AccessFileException {
        String yaml = """
                cluster:
                  name: test
                  regions: [us]
                  nodes: [{id: us-a, region: us, zone: a, peer: "127.0.0.1:1", client: "127.0.0.1:2"}]
                node: {id: us-a, transport: plaintext, dataDirectory: data, access: {%s}}
                """.formatted(access);
        metrics = new MetricRegistry();
        AccessControl control = new AccessControl(
                SkeinConfig.parse(yaml, "test.yaml").node().access().orElseThrow(), time, metrics);
        control.update(ControlState.newBuilder().setVersion(1).build());
        return control;
    }

    private static String token(String claims) {
        return Tokens.withSecret("HS256", "secret", claims.replace('\'', '"'));
    }

    private static Caller caller(AccessControl access, String token) {
        return caller(access, access.authenticate("Bearer " + token));
    }

    private static Caller caller(AccessControl access, AccessVerdict verdict) {
        return access.caller(
                assertInstanceOf(AccessVerdict.Granted.class, verdict, verdict::toString)
                        .grant(),
                access.newConnection());
    }

    private static Error refusal(AccessControl access, String token) {
        return assertInstanceOf(AccessVerdict.Refused.class, access.authenticate("Bearer " + token))
                .error();
    }

    private static void assertCause(String cause, AccessControl access, String token) {
        Error error = refusal(access, token);
        assertEquals(cause, error.getMetadataOrDefault("cause", ""), error.getText());
    }
}
