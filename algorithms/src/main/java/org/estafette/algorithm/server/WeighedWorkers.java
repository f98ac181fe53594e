package org.estafette.algorithm.server;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;

/** A server's workers, with the weights that its plan gives their asynchronous pushes. */
record WeighedWorkers(ServerPlan plan, KnownWorkers known) implements Workers {
  @Override
  public Collection<KnownWorkers.Member> all() {
    return known.all();
  }

  @Override
  public KnownWorkers.Member sender(PseudoGradient push) {
    return Objects.requireNonNull(known.find(push.header().sender()));
  }

  @Override
  public double weightAmong(Predicate<Worker> group, PseudoGradient push) {
    List<KnownWorkers.Member> workers = known.all().stream().filter(group).toList();
    return weightAmong(workers, push);
  }

  double weightAmong(List<KnownWorkers.Member> workers, PseudoGradient push) {
    double mean = 1 / together(workers, fastest(workers));
    if (!plan.weighsBySteps()) {
      return plan.weighsBySpeed() ? mean : plan.weight();
    }
    KnownWorkers.Member member = sender(push);
    boolean compressed = EncodedVector.encoding(push.delta()) != null;
    double steps = push.report().steps() * together(workers, member.speed());
    return StepWeight.of(
        steps * StepWeight.delay(workers.size(), member.overlaps, compressed), mean);
  }

  /** How many times as fast as that speed the workers are together; unknown speeds count as it. */
  private static double together(List<KnownWorkers.Member> workers, double speed) {
    return workers.stream()
        .mapToDouble(m -> Double.isNaN(m.speed() / speed) ? 1 : m.speed() / speed)
        .sum();
  }

  /** The speed of the fastest; NaN if none is known. */
  private static double fastest(List<KnownWorkers.Member> workers) {
    return workers.stream()
        .mapToDouble(KnownWorkers.Member::speed)
        .filter(speed -> !Double.isNaN(speed))
        .max()
        .orElse(Double.NaN);
  }
}
