package org.estafette.algorithm;

import org.apiguardian.api.API;

/**
 * The former name of {@link ExchangeTag}, kept for existing classes.
 *
 * @param exchange see {@link ExchangeTag#exchange}
 * @param part see {@link ExchangeTag#part}
 * @param mass see {@link ExchangeTag#mass}
 * @deprecated use {@link ExchangeTag}
 */
@API(status = API.Status.DEPRECATED)
@Deprecated
public record Passage(int exchange, int part, double mass) {
  /** See {@link ExchangeTag#PARAMETERS_PART}. */
  public static final int PARAMETERS_PART = ExchangeTag.PARAMETERS_PART;

  /** See {@link ExchangeTag#PARAMETERS}. */
  public static final Passage PARAMETERS = of(ExchangeTag.PARAMETERS);

  /** See {@link ExchangeTag#MODEL}. */
  public static final Passage MODEL = of(ExchangeTag.MODEL);

  /**
   * @throws IllegalArgumentException if {@link ExchangeTag} does
   */
  public Passage {
    var unused = new ExchangeTag(exchange, part, mass);
  }

  static Passage of(ExchangeTag tag) {
    return new Passage(tag.exchange(), tag.part(), tag.mass());
  }

  ExchangeTag tag() {
    return new ExchangeTag(exchange, part, mass);
  }

  /** See {@link ExchangeTag#isAnswer}. */
  public boolean isAnswer() {
    return tag().isAnswer();
  }
}
