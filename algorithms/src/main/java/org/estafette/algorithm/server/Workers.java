package org.estafette.algorithm.server;

import java.util.Collection;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;

/** What a {@link SharedModel} may know of a server's workers. */
public interface Workers {
  interface Worker {
    PeerId id();

    boolean live();

    boolean hasShard();

    /** The shard of the worker's latest round; 0 before the first. */
    int shard();
  }

  /** All workers that the server has ever known, in the order of their slots. */
  Collection<? extends Worker> all();

  /** The sender of a push that the server has accepted. */
  Worker sender(PseudoGradient push);

  /** The weight that an asynchronous push would have if only these workers were in the run. */
  double weightAmong(Predicate<Worker> group, PseudoGradient push);
}
