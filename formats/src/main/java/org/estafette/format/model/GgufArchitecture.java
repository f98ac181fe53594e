package org.estafette.format.model;

import java.util.Map;
import java.util.Set;

/**
 * The architecture that computes a family's models in llama.cpp. Names of tensors and sizes follow
 * from the family's description, so this holds only what llama.cpp does in its own way.
 *
 * @param name its {@code general.architecture}
 * @param traits what it has, or can do
 * @param keys further metadata, without the name in front; each value is an Integer or a Double
 * @param queryFactor goes into the norm of queries, if llama.cpp scales scores by another factor
 */
public record GgufArchitecture(
    String name, Set<Trait> traits, Map<String, Object> keys, double queryFactor) {
  /** A property of an architecture. A model that needs one which it lacks is refused. */
  public enum Trait {
    /** It rotates neighbouring elements of a head, where transformers pairs the two halves. */
    ADJACENT_PAIRS,
    /** It reads a divisor for each frequency of the rotation. */
    FREQUENCY_DIVISORS,
    /** It reads the biases that the family's models can have. */
    BIASES,
    /** Its heads together may be wider or narrower than the model. */
    ANY_HEAD_WIDTH,
    /** Its gate is GELU, and not SiLU. */
    GELU,
    /** All its blocks but every n-th have a window, and a rotation without scaling. */
    WINDOWS,
    /** Every fourth of its blocks does not rotate. */
    FOURTH_UNROTATED,
    /** It needs an output matrix even if that is the token table. */
    OWN_OUTPUT
  }

  GgufArchitecture(String name, Trait... traits) {
    this(name, Set.of(traits), Map.of(), 1);
  }

  GgufArchitecture withKeys(Map<String, Object> more) {
    return new GgufArchitecture(name, traits, more, queryFactor);
  }

  GgufArchitecture withQueryFactor(double factor) {
    return new GgufArchitecture(name, traits, keys, factor);
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
