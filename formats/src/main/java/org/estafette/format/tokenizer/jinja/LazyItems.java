package org.estafette.format.tokenizer.jinja;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What filters such as {@code map} and {@code select} return. As in Python, it is true even if it
 * is empty, has no length, and yields each element once.
 */
final class LazyItems {
  private final Iterator<@Nullable Object> elements;

  LazyItems(List<@Nullable Object> elements) {
    this.elements = elements.iterator();
  }

  Iterator<@Nullable Object> iterator() {
    return elements;
  }
}
