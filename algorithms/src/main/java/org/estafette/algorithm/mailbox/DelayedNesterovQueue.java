package org.estafette.algorithm.mailbox;

import org.apiguardian.api.API;

/**
 * The former name of {@link MergingQueue}, kept for existing configurations.
 *
 * @deprecated use {@link MergingQueue}, which serves every outer rule
 */
@API(status = API.Status.DEPRECATED)
@Deprecated
public final class DelayedNesterovQueue extends MergingQueue {
  /** A queue for a momentum period of {@code options.period()}. */
  public DelayedNesterovQueue(QueueOptions options) {
    super(options);
  }
}
