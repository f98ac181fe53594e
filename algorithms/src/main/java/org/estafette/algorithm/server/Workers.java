package org.estafette.algorithm.server;

import java.util.Collection;
import java.util.function.Predicate;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;

/** What a {@link SharedModel} may know of a server's workers. */
public interface Workers {
  /** One of them. */
  interface Worker {
    /** Its place in the run. */
    PeerId id();

    /** Whether it is in the run. */
    boolean live();

    /** Whether it has had a round. */
    boolean hasShard();

    /** The shard of its latest round; 0 before the first. */
    int shard();
  }

  /** All that the server has ever known, in the order of their slots. */
  Collection<? extends Worker> all();

  /** The sender of a push that the server has accepted. */
  Worker sender(PseudoGradient push);

  /** The weight that an asynchronous push would have if only these workers were in the run. */
  double weightAmong(Predicate<Worker> group, PseudoGradient push);
}
