package org.estafette.algorithm;

import org.estafette.notice.Require;

/**
 * Identifies a message within a round between neighbours, and says how much weight it carries.
 *
 * @param exchange index of the exchange within the sender's round: always 0 unless a method
 *     averages more than once a round
 * @param part which of the vectors that the method sends in one exchange, or which of two relay
 *     trees
 * @param mass weight of the vector: in RelaySum the number of workers whose models are in the sum,
 *     in push-sum the weight w; 1 for a plain model
 * @param steps local steps of the sender's round; 0 if the message follows none
 */
public record ExchangeTag(int exchange, int part, double mass, int steps) {
  public ExchangeTag(int exchange, int part, double mass) {
    this(exchange, part, mass, 0);
  }

  public ExchangeTag {
    Require.argument(
        exchange >= 0 && part >= 0 && steps >= 0 && mass >= 0 && mass < Double.POSITIVE_INFINITY,
        "tag exchange=%d, part=%d, mass=%s, steps=%d (expected >= 0, mass finite)",
        exchange,
        part,
        mass,
        steps);
  }

  /**
   * Part number of a worker's full parameters, sent to a neighbour that asked for them; no method
   * has this many parts.
   */
  public static final int PARAMETERS_PART = 255;

  /** Tag of a worker's parameters, sent in answer to a {@link Pull}. */
  public static final ExchangeTag PARAMETERS = new ExchangeTag(0, PARAMETERS_PART, 1);

  /** Whether this answers a {@link Pull} instead of belonging to an exchange. */
  public boolean isAnswer() {
    return part == PARAMETERS_PART;
  }

  /** Tag of a whole model in a round with a single exchange. */
  public static final ExchangeTag MODEL = new ExchangeTag(0, 0, 1);
}
