package org.estafette.algorithm.server.encoding;

import org.estafette.algorithm.codec.PushEncoder;
import org.jspecify.annotations.Nullable;

/** A worker that can receive differences. */
final class Receiver {
  /** The number of the worker's round is its turn. */
  static final long OWN_TURN = -1;

  /** Its latest answer had no round, and it has sent nothing since. */
  static final long NO_ROUND = -2;

  /** Encodes its answers; null until a push arrives whose encoding suits answers. */
  @Nullable PushEncoder encoder;

  /** Null if it is not recorded which parameters it has. */
  @Nullable SentModel known;

  /** Its position in those once the latest answer has arrived. */
  long position;

  /** Whether it may share them. */
  boolean shares;

  /** Its latest answers in a row that it got alone, or in other bits than it sends. */
  int misfits;

  /** Sequence number of the latest answer. */
  long answer;

  /** Sequence number of the message that it answers. */
  long request;

  /** The shard of the latest answer that had a round. */
  int shard;

  /** The turn that its next push takes, {@link #OWN_TURN} or {@link #NO_ROUND}. */
  long turn = OWN_TURN;

  /** Whether it has offered the initial parameters. */
  boolean hasInitial;

  /** Whether it has offered to exchange directly. */
  boolean direct;
}
