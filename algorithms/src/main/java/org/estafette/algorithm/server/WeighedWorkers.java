package org.estafette.algorithm.server;

import java.util.Collection;
import java.util.Objects;
import java.util.function.Predicate;
import org.estafette.algorithm.PseudoGradient;

/** A server's workers, with the weights of their asynchronous pushes. */
record WeighedWorkers(KnownWorkers known, PushWeighting weighting) implements Workers {
  @Override
  public Collection<KnownWorker> all() {
    return known.all();
  }

  @Override
  public KnownWorker sender(PseudoGradient push) {
    return Objects.requireNonNull(known.find(push.header().sender()));
  }

  @Override
  public double weightAmong(Predicate<Worker> group, PseudoGradient push) {
    return weighting.among(known.all().stream().filter(group).toList(), push, sender(push));
  }
}
