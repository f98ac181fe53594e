package org.estafette.format.model;

import java.util.Map;
import org.estafette.algorithm.model.llama.LlamaConfig;

/**
 * A family of models like Llama, described by how it differs from Llama. An implementation is found
 * by its {@code @AutoService(Family.class)}, so it needs no entry in any list.
 *
 * <p>{@code Olmo2Family} is a short example, and {@code LlamaDescription} lists the possible
 * differences. To test a new family against Transformers, add it to {@code
 * formats/src/test/resources/models/families/record.py} and run that script; {@code FamiliesTest}
 * reads its output.
 *
 * <p>As in Transformers, an {@code lm_head} with values of its own is used even if {@code
 * config.json} calls it tied, and LongRoPE takes its long factors for the whole of a long text.
 * Each packed example counts as one text.
 */
interface Family {
  /** The {@code model_type} of its config.json. */
  String type();

  /**
   * The values of keys that config.json omits, from the family's configuration class in
   * transformers. Those that it shares with Llama's need not be here.
   */
  default Map<String, Object> defaults() {
    return Map.of();
  }

  /**
   * Says what differs from a Llama without biases.
   *
   * @param c config.json, with the defaults
   * @throws IllegalArgumentException if a value is not supported; the message names the key
   */
  void describe(ConfigJson c, LlamaDescription model);

  /**
   * The architecture of llama.cpp that computes such a model.
   *
   * @throws IllegalArgumentException if there is none
   */
  GgufArchitecture gguf(LlamaConfig config);
}
