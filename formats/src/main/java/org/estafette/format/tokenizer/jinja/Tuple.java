package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Python's tuple: it is written with parentheses, and equals no list. */
final class Tuple extends ArrayList<@Nullable Object> {
  Tuple(Collection<? extends @Nullable Object> elements) {
    super(elements);
  }
}
