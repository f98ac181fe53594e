/** Learning from rewards, beside TRL. */
@NullMarked
package org.estafette.bench.rewards;

import org.jspecify.annotations.NullMarked;
