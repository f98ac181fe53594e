package org.estafette.algorithm.model;

import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.memory.Layout;

/** The configuration common to all decoders. */
public interface DecoderConfig {
  int vocabulary();

  /** Embedding width, C. */
  int width();

  /** Transformer blocks, L. */
  int layers();

  /**
   * A text of more tokens than this has other position embeddings than a shorter one, from its
   * first token on. In a table of them, the rows of long texts follow those of short ones.
   */
  default int shortTexts() {
    return Integer.MAX_VALUE;
  }

  Layout layout();

  /** The shape of a block's attention for that many sequences and tokens. */
  AttentionShape attentionShape(int layer, int sequences, int tokens);

  /** The number of matrices that lie one below the other in a tensor. */
  default int stacked(String tensor) {
    return 1;
  }

  LanguageModel create(Device device, TextLimits limits);
}
