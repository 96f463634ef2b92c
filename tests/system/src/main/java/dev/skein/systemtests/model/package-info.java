/**
 * Model-based testing: a seeded sequence of operations runs against real nodes and a reference model, and every
 * reader is compared with the model after each step. One thread owns a trial. Start with {@code Operation} and {@code
 * Trial}.
 */
@NullMarked
package dev.skein.systemtests.model;

import org.jspecify.annotations.NullMarked;
