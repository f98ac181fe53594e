package org.estafette.format.model;

import java.util.Map;

/**
 * A family of models like Llama, described by how it differs from Llama. An implementation is found
 * by its {@code @AutoService(Family.class)}, so it needs no entry in any list.
 */
interface Family {
  /** The {@code model_type} of its config.json. */
  String type();

  /**
   * The values of keys that config.json omits, from the family's configuration class in
   * transformers. Those that it shares with Llama's need not be here.
   */
  Map<String, Object> defaults();

  /**
   * Says what differs from a Llama without biases.
   *
   * @param c config.json, with the defaults
   * @throws IllegalArgumentException if a value is not supported; the message names the key
   */
  void describe(ConfigJson c, LlamaDescription model);
}
