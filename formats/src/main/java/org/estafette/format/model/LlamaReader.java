package org.estafette.format.model;

import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.algorithm.model.llama.LlamaConfig;

/** Reads the config.json of a model like Llama, with the {@link Family} that it names. */
record LlamaReader(Family family, ConfigJson c) {
  private static final SortedMap<String, Family> FAMILIES = families();

  /** Null means a key-value head for each head, and no window. */
  private static final Set<String> NULLABLE = Set.of("num_key_value_heads", "sliding_window");

  private static SortedMap<String, Family> families() {
    SortedMap<String, Family> families = new TreeMap<>();
    ServiceLoader.load(Family.class, Family.class.getClassLoader())
        .forEach(family -> families.put(family.type(), family));
    return families;
  }

  /**
   * @throws IllegalArgumentException if the model is of no known family
   */
  static LlamaReader of(ConfigJson config) {
    Family family = FAMILIES.get(config.string("model_type", ""));
    if (family == null) {
      throw config.unsupported("model_type", "gpt2, " + String.join(", ", FAMILIES.keySet()));
    }
    return new LlamaReader(family, config.withDefaults(family.defaults(), NULLABLE));
  }

  static boolean knows(String type) {
    return FAMILIES.containsKey(type);
  }

  int positions() {
    return RotationReader.positions(c);
  }

  LlamaConfig read() {
    LlamaDescription model = new LlamaDescription(c);
    family.describe(c, model);
    return model.config();
  }
}
