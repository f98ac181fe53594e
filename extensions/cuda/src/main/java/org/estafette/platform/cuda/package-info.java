/** What CUDA's libraries are called on each operating system, and where they may lie. */
@NullMarked
package org.estafette.platform.cuda;

import org.jspecify.annotations.NullMarked;
