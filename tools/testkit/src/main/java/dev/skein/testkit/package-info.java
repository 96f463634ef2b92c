/**
 * Real Skein nodes for an application's JUnit 5 tests. Start with {@link dev.skein.testkit.SkeinExtension}.
 *
 * <p>The nodes run in the test's JVM, in a class loader of their own, so they neither use nor change the application's
 * libraries and logging. They print errors to standard error; {@code -Dskein.log.level=INFO} prints more. They set the
 * system properties {@code jraft.*} and {@code com.google.protobuf.use_unsafe_pre22_gencode} unless these are set.
 *
 * <p>Any thread may use the public types.
 */
@NullMarked
package dev.skein.testkit;

import org.jspecify.annotations.NullMarked;
