package org.estafette.format.tokenizer.jinja;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A function that a template can call. */
@FunctionalInterface
public interface Function {
  /**
   * @param arguments positional arguments
   * @param named keyword arguments
   */
  @Nullable Object call(List<@Nullable Object> arguments, Map<String, @Nullable Object> named);
}
