package org.estafette.actor.tokenizer.jinja;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Jinja's {@code namespace()}: assignments made in a loop are visible outside it. */
final class Namespace extends LinkedHashMap<String, @Nullable Object> {
  private static final long serialVersionUID = 1;

  Namespace(Map<String, @Nullable Object> first) {
    super(first);
  }
}
