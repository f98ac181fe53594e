package org.estafette.algorithm.peer.allreduce;

import org.estafette.algorithm.ExchangeTag;

/** What a message is. Its tag holds this together with its hop. */
enum Kind {
  SLICES,

  /** Slices whose sender waits until they have arrived. */
  SLICES_TO_CONFIRM,

  /** The answer to those, which has their position. */
  CONFIRMATION;

  /** No crowd has more hops, since each two of them double it. */
  private static final int MOST_HOPS = 64;

  private static final Kind[] ALL = values();

  ExchangeTag tag(int hop) {
    return ExchangeTag.packed(ordinal() * MOST_HOPS + hop);
  }

  static boolean isValid(ExchangeTag tag) {
    return tag.isPacked() && tag.exchange() < ALL.length * MOST_HOPS;
  }

  static Kind of(ExchangeTag tag) {
    return ALL[tag.exchange() / MOST_HOPS];
  }

  static int hopOf(ExchangeTag tag) {
    return tag.exchange() % MOST_HOPS;
  }
}
