package org.estafette.algorithm;

/** What became of a message between workers that was neither refused nor lost. */
public enum Ending {
  /** It was included in an average. */
  AVERAGED,
  /** A newer message on the same edge replaced it. */
  SUPERSEDED,
  /** It was read but not averaged: parameters sent on request, or a repeated request. */
  HEARD,
  /** It was dropped, because its receiver is left out of the graph. */
  LEFT_OUT
}
