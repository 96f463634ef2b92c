package dev.skein.dist.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads constants of the product, private ones too. Classes are found by simple name, so they may move. */
final class Constants {

    private static final List<String> MODULES =
            List.of("core", "replication", "region-router", "server", "client-java", "tools/backup", "tools/cli");

    private final List<String> classes = new ArrayList<>();

    Constants() throws IOException {
        for (String module : MODULES) {
            Path root = Path.of("..", module, "src/main/java");
            try (Stream<Path> files = Files.walk(root)) {
                files.map(file -> root.relativize(file).toString())
                        .filter(file -> file.endsWith(".java"))
                        .forEach(file -> classes.add(file.replace(".java", "").replace(File.separatorChar, '.')));
            }
        }
    }

    /** The static fields of a class, by name. */
    Map<String, Object> of(String simpleName) throws ReflectiveOperationException {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Field field : type(simpleName, "").getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                field.setAccessible(true);
                values.put(field.getName(), field.get(null));
            }
        }
        return values;
    }

    /** The value of {@code Class.FIELD.field}. If the first field is not static, it is read from a new instance. */
    Object value(String path) throws ReflectiveOperationException {
        String[] names = path.split("\\.", -1);
        Class<?> type = type(names[0], names[1]);
        Object value = null;
        for (int i = 1; i < names.length; i++) {
            Field field = type.getDeclaredField(names[i]);
            field.setAccessible(true);
            if (value == null && !Modifier.isStatic(field.getModifiers())) {
                var constructor = type.getDeclaredConstructor();
                constructor.setAccessible(true);
                value = constructor.newInstance();
            }
            value = field.get(value);
            type = value.getClass();
        }
        return value;
    }

    /** The one class of that name that has a field whose name starts so. */
    private Class<?> type(String simpleName, String field) throws ClassNotFoundException {
        List<Class<?>> found = new ArrayList<>();
        for (String name : classes) {
            if (name.endsWith("." + simpleName)) {
                found.add(Class.forName(name));
            }
        }
        found.removeIf(type -> Stream.of(type.getDeclaredFields())
                .noneMatch(each -> each.getName().startsWith(field)));
        assertEquals(1, found.size(), () -> "classes that have " + simpleName + "." + field + ": " + found);
        return found.get(0);
    }
}
