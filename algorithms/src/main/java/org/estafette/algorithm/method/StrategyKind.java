package org.estafette.algorithm.method;

import java.util.Locale;
import org.apiguardian.api.API;

/** How workers exchange updates: {@code estafette.strategy}. */
@API(status = API.Status.STABLE)
public enum StrategyKind {
  /** A server applies each push on arrival. */
  ASYNC,
  /** A server works in synchronous rounds. */
  SYNC,
  /** No server: sums of models are relayed along a tree. */
  RELAY,
  /** No server: workers average with their neighbours. */
  GOSSIP;

  /** Its name in the configuration. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
