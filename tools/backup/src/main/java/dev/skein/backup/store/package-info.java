/**
 * Object stores that can hold a backup. {@link dev.skein.backup.store.S3Store} is the one that the command line uses;
 * implement {@link dev.skein.backup.store.ObjectStore} for another. Several threads call a store at once.
 */
@NullMarked
package dev.skein.backup.store;

import org.jspecify.annotations.NullMarked;
