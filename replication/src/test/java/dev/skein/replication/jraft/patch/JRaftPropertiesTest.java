package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.Recyclers;
import com.alipay.sofa.jraft.util.Utils;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JRaftPropertiesTest {

    private static final Map<String, Class<?>> READERS = Map.of(
            "jraft.closure.threadpool.size.max", Utils.class,
            "jraft.internal.closure.threadpool.size.max", Utils.class,
            "jraft.recyclers.maxCapacityPerThread", Recyclers.class);

    @Test
    void jraftStillReadsTheProperties() throws IOException {
        JRaftProperties.set();
        for (var reader : READERS.entrySet()) {
            assertNotNull(System.getProperty(reader.getKey()), reader.getKey());
            assertTrue(classFile(reader.getValue()).contains(reader.getKey()), reader::toString);
        }
    }

    /** The reason for {@code _JAVA_SR_SIGNUM} in the launcher. */
    @Test
    void jraftStillHandlesSigusr2() throws IOException {
        assertTrue(classFile(NodeImpl.class).contains("USR2"));
    }

    /** The constants are checked instead of their effect, because other tests have initialised the classes. */
    private static String classFile(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            return new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
