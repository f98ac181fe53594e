/** Measures what a common round of many pushes costs the coordinator. */
@NullMarked
package org.estafette.bench.crowd;

import org.jspecify.annotations.NullMarked;
