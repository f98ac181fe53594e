package org.estafette.algorithm.model;

import java.util.Arrays;
import org.estafette.device.AttentionShape;
import org.jspecify.annotations.Nullable;

/** The attention shape of each block for the sequences in one pass of a decoder. */
public final class PassShape {
  private final AttentionShape[] blocks;

  /** The examples that the rows consist of; null if they are whole sequences. */
  final @Nullable Pack pack;

  PassShape(DecoderConfig config, int sequences, int tokens) {
    this(config, sequences, tokens, null);
  }

  PassShape(DecoderConfig config, int sequences, int tokens, @Nullable Pack pack) {
    this.pack = pack;
    this.blocks = new AttentionShape[config.layers()];
    Arrays.setAll(blocks, layer -> config.attentionShape(layer, sequences, tokens));
  }

  /** Tokens of a sequence. */
  public int tokens() {
    return blocks[0].tokens();
  }

  /** Tokens of all sequences. */
  public int rows() {
    return blocks[0].rows();
  }

  /** The attention of a block. */
  public AttentionShape block(int layer) {
    return blocks[layer];
  }

  boolean is(int sequences, int tokens) {
    return blocks[0].sequences() == sequences && blocks[0].tokens() == tokens;
  }
}
