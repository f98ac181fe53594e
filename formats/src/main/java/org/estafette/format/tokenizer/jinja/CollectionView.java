package org.estafette.format.tokenizer.jinja;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A range, or the keys, values or items of a map: a collection that is not a list.
 *
 * @param name of its type in Python
 */
record CollectionView(String name, List<@Nullable Object> elements) {
  boolean isRange() {
    return name.equals("range");
  }
}
