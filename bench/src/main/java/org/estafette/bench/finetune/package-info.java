/** Compares a fine-tune through the launcher with one by TRL. */
@NullMarked
package org.estafette.bench.finetune;

import org.jspecify.annotations.NullMarked;
