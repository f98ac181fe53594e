package org.estafette.algorithm.model;

import org.estafette.notice.Require;

/**
 * How the next token is chosen.
 *
 * @param temperature logits are divided by it; 0 takes the likeliest token
 * @param topK only the K likeliest tokens are eligible; 0 for all
 * @param seed decides the choices
 */
public record Sampling(double temperature, int topK, long seed) {
  public Sampling {
    Require.argument(
        temperature >= 0 && topK >= 0,
        "temperature=%s, topK=%s (expected both >= 0)",
        temperature,
        topK);
  }

  public static Sampling greedy() {
    return new Sampling(0, 0, 0);
  }
}
