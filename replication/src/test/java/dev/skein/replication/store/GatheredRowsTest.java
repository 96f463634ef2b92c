package dev.skein.replication.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class GatheredRowsTest {

    private final GatheredRows rows = new GatheredRows();
    private final Random random = new Random(1);

    @Test
    void behavesAsASortedMapThroughGatheringsOfAllSizes() {
        for (int puts : new int[] {0, 1, 17, 20_000, 20_000, 3, 0, 500, 400, 20_000}) {
            Map<String, String> expected = new TreeMap<>();
            for (int i = 0; i < puts; i++) {
                byte[] key = bytes(random.nextInt(4));
                assertEquals(expected.get(text(key)), found(key));
                byte[] value = random.nextInt(5) == 0 ? null : bytes(random.nextInt(40));
                rows.put(key, value);
                expected.put(text(key), text(value));
            }
            List<Map.Entry<String, String>> given = new ArrayList<>();
            rows.forEach((key, value) -> given.add(Map.entry(text(key), text(value))));
            assertEquals(List.copyOf(expected.entrySet()), given);
            rows.clear();
        }
    }

    /** Among so many, some thirty pairs have the same 32 bits. */
    @Test
    void keysWithTheSameHashAreToldApart() {
        for (int i = 0; i < 500_000; i++) {
            rows.put(bytes(12), null);
        }
        assertEquals(500_000, rows.size());
    }

    private String found(byte[] key) {
        int row = rows.find(key);
        return row == GatheredRows.ABSENT ? null : text(rows.value(row));
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "removed" : HexFormat.of().formatHex(bytes);
    }
}
