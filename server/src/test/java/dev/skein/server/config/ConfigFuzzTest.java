package dev.skein.server.config;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.Map;

final class ConfigFuzzTest {

    @FuzzTest(maxDuration = "1m")
    void anyTextIsAConfigurationOrRefused(byte[] bytes) {
        try {
            SkeinConfig.parse(new String(bytes, StandardCharsets.UTF_8), "fuzz.yaml");
        } catch (ConfigException refused) {
            return;
        }
    }

    @FuzzTest(maxDuration = "1m")
    void anyValueIsExpandedOrRefused(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        Variables variables = new Variables(Map.of("A", "${A}", "E", "", "HOME", "/home/a"));
        Problems problems = new Problems();
        problems.attempt(() -> variables.expand("key", text));
        problems.attempt(() -> variables.expandPath("key", text));
        problems.attempt(() -> ValueType.number(0, 100).parser().parse("key", text, variables));
    }
}
