/** Drawing many answers at once, beside llama.cpp. */
@NullMarked
package org.estafette.bench.sample;

import org.jspecify.annotations.NullMarked;
