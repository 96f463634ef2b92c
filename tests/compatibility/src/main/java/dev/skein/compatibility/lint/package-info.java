/** The static checks that the build runs on every module. */
@NullMarked
package dev.skein.compatibility.lint;

import org.jspecify.annotations.NullMarked;
