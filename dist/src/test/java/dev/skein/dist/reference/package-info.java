/**
 * Generators of the reference pages that need the whole product: the command line, errors and limits. Each test fails
 * when its page is stale, and {@code scripts/reference} rewrites the pages. Start with
 * {@link dev.skein.core.testing.ReferencePage}. They keep no state between tests and start no thread.
 */
package dev.skein.dist.reference;
