package org.estafette.algorithm.model;

import java.util.Arrays;
import org.estafette.device.AttentionShape;
import org.jspecify.annotations.Nullable;

/** The attention shape of each block for the sequences in one pass of a decoder. */
public final class PassShape {
  private final AttentionShape[] blocks;

  /** See {@link #attention}. */
  private final AttentionShape[] widest;

  /** The examples that the rows consist of; null if they are whole sequences. */
  final @Nullable Pack pack;

  PassShape(DecoderConfig config, int sequences, int tokens) {
    this(config, sequences, tokens, null);
  }

  PassShape(DecoderConfig config, int sequences, int tokens, @Nullable Pack pack) {
    this(config, sequences, sequences, tokens, pack);
  }

  private PassShape(
      DecoderConfig config, int sequences, int attended, int tokens, @Nullable Pack pack) {
    this.pack = pack;
    this.blocks = shapes(config, sequences, tokens);
    this.widest = attended == sequences ? blocks : shapes(config, attended, tokens);
  }

  /**
   * The largest pass of a model. Examples that share rows have more tokens than rows, so there is
   * room to attend to twice as many, if a batch has them.
   */
  static PassShape largest(DecoderConfig config, int sequences, TextLimits limits) {
    int attended = (int) Math.min(limits.batch(), 2L * sequences);
    return new PassShape(config, sequences, attended, limits.length(), null);
  }

  private static AttentionShape[] shapes(DecoderConfig config, int sequences, int tokens) {
    AttentionShape[] shapes = new AttentionShape[config.layers()];
    Arrays.setAll(shapes, layer -> config.attentionShape(layer, sequences, tokens));
    return shapes;
  }

  /** Tokens of a sequence. */
  public int tokens() {
    return blocks[0].tokens();
  }

  /** Tokens of all sequences. */
  public int rows() {
    return blocks[0].rows();
  }

  public AttentionShape block(int layer) {
    return blocks[layer];
  }

  /** The largest attention of a block that such a pass may need, if it is a pack. */
  public AttentionShape attention(int layer) {
    return widest[layer];
  }

  boolean is(int sequences, int tokens) {
    return blocks[0].sequences() == sequences && blocks[0].tokens() == tokens;
  }
}
