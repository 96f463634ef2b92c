/**
 * The cluster under test, its clock, and how calls to it wait and fail. The trial's thread owns it. Start with {@code
 * Nodes}.
 */
@NullMarked
package dev.skein.systemtests.model.nodes;

import org.jspecify.annotations.NullMarked;
