package org.estafette.training.machine;

import org.estafette.memory.Layout;

/**
 * The sizes of a transformer that decide how long it trains on a token.
 *
 * @param head the width of an attention head
 * @param matrices the weights in the matrices of all blocks
 * @param adapters their weights; 0 if the matrices themselves are trained
 * @param outputs rows of the output matrix, times the share of the tokens that enter the loss
 * @param length of an example, or else of the context
 */
public record TokenCost(
    int width, int head, int layers, long matrices, long adapters, double outputs, int length) {

  /** The weights in the matrices of a model's blocks. */
  public static long matricesOf(Layout model) {
    return model.hidden().stream().mapToLong(h -> h.tensor().size()).sum();
  }

  /** The multiply-adds for a token, with that many forward passes besides the usual one. */
  public double multiplyAdds(int extraPasses) {
    // A frozen matrix has no gradient of its own.
    int products = (adapters == 0 ? 3 : 2) + extraPasses;
    double attention = (double) layers * width * length;
    return products * (matrices + outputs * width) + (3 + extraPasses) * (attention + adapters);
  }
}
