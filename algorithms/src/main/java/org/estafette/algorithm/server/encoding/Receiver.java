package org.estafette.algorithm.server.encoding;

import org.estafette.algorithm.codec.PushEncoder;
import org.jspecify.annotations.Nullable;

/** What the server records about a worker whose answers it can encode as differences. */
final class Receiver {
  /** The worker's round number serves as its turn. */
  static final long OWN_TURN = -1;

  /** The worker's latest answer had no round, and the worker has not pushed since. */
  static final long NO_ROUND = -2;

  /** Encodes the worker's answers; null until a push arrives whose encoding suits answers. */
  @Nullable PushEncoder encoder;

  /** The parameters that the worker has; null if they are not recorded. */
  @Nullable SentModel known;

  /** The number of differences of {@link #known} that the worker has been sent. */
  long position;

  /** Whether the worker can read a series of differences, and so can share {@link #known}. */
  boolean shares;

  /** The number of answers in a row that the worker got alone, or in other bits than it sends. */
  int misfits;

  /** Sequence number of the latest answer. */
  long answer;

  /** Sequence number of the message to which that answer replied. */
  long request;

  /** The shard of the latest answer that had a round. */
  int shard;

  /** The turn of the worker's next push, {@link #OWN_TURN} or {@link #NO_ROUND}. */
  long turn = OWN_TURN;

  boolean hasInitial;

  boolean direct;
}
