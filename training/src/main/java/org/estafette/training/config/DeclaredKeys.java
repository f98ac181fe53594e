package org.estafette.training.config;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.method.Option;

/** What the declaration of a key allows, whatever the other keys are. */
public final class DeclaredKeys {
  private DeclaredKeys() {}

  /**
   * Whether a key takes this value. One that is not declared, such as an option of a user's class,
   * takes any.
   *
   * @param key without {@code estafette.}
   */
  public static boolean accepts(String key, String value) {
    List<Option<?>> declared = new ArrayList<>(RunConfig.KEYS.options());
    for (MethodKind<?> kind : MethodKind.ALL) {
      Reference.options(kind)
          .values()
          .forEach(
              options -> options.forEach(option -> declared.add(option.under(kind.section()))));
    }
    declared.removeIf(option -> !option.name().equals(key));
    return declared.isEmpty() || declared.stream().anyMatch(option -> option.read(value) != null);
  }
}
