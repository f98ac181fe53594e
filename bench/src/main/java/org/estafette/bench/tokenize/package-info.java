/** How fast text is tokenized. */
@NullMarked
package org.estafette.bench.tokenize;

import org.jspecify.annotations.NullMarked;
