package org.estafette.algorithm.model;

import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.memory.Layout;

/** The configuration common to all decoders. */
public interface DecoderConfig {
  /** Vocabulary size. */
  int vocabulary();

  /** Embedding width, C. */
  int width();

  /** Transformer blocks, L. */
  int layers();

  /** The tensors. */
  Layout layout();

  /** The shape of a block's attention for that many sequences and tokens. */
  AttentionShape attentionShape(int layer, int sequences, int tokens);

  /** Creates the model. */
  LanguageModel create(Device device, TextLimits limits);
}
