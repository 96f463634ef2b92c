/**
 * The configuration file: one YAML document with a {@code cluster} part that is the same on every node and a {@code node} part.
 * Everything is read once, checked as a whole, and reported together; after that it is immutable and any thread may read it.
 *
 * <p>Start with {@link dev.skein.server.config.SkeinConfig}. {@code Options} is the table of all keys. {@code Section}
 * reads the YAML by it and collects what is wrong; {@link dev.skein.server.config.ConfigPrinter} and the reference are
 * written from it. To add a key, add a row to the table and read it in the reader of its part. The records are
 * plain values. {@code NamespaceKeys} has both the rows and the reader of a namespace.
 */
@NullMarked
package dev.skein.server.config;

import org.jspecify.annotations.NullMarked;
