package org.estafette.training.config;

/**
 * Words a {@linkplain RunConfig#strategy strategy's name} for people. Summaries, routes and metrics
 * keep the name, since programs may compare it. The dashboard's header.js has the same rule.
 */
public final class StrategyWords {

  /** The schedule of a run whose scheduler sets the rounds, which few users have chosen. */
  private static final String SCHEDULED = " by-cost";

  private StrategyWords() {}

  public static String of(String name) {
    return name.replace(SCHEDULED, "")
        .replaceFirst("^async sgd ", "async sgd, ")
        .replaceFirst("^async sgd(?=,|$)", "asynchronous Local-SGD");
  }
}
