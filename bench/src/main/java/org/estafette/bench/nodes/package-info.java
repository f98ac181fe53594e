/** Measures what up to a hundred nodes cost their coordinator, and its mailbox under overload. */
@NullMarked
package org.estafette.bench.nodes;

import org.jspecify.annotations.NullMarked;
