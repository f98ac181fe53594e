package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Python's tuple: it is written with parentheses, and equals no list. */
final class Tuple extends ArrayList<@Nullable Object> {
  private static final long serialVersionUID = 1;

  Tuple(Collection<? extends @Nullable Object> elements) {
    super(elements);
  }
}
