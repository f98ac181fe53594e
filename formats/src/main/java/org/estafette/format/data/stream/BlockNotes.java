package org.estafette.format.data.stream;

import java.util.List;
import java.util.Map;

/**
 * What was found when a block was made. It is stored with the tokens, so that whoever gets the
 * block from a cache or from another machine learns it too.
 *
 * @param absorbed how many of the next blocks the first one has taken in to make up for its damage
 * @param tokensPerByte by {@link Pieces#kind}; only the first block may have them
 */
record BlockNotes(List<Damage> damage, int absorbed, Map<String, Double> tokensPerByte) {
  static final BlockNotes NONE = new BlockNotes(List.of(), 0, Map.of());
}
