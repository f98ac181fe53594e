package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.FEWEST_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.MOST_STEPS;

import java.util.Locale;
import java.util.function.Supplier;

/**
 * The roster's decision that a worker takes no part for now. Every reason that users read is made
 * here.
 *
 * @param at when the worker was last found too slow
 * @param tries whether the worker gets a trial round now and then
 * @param text builds the reason lazily, since few reasons are ever shown
 */
public record Wait(double at, boolean tries, Supplier<String> text) {
  private static final String PROCESSOR = "a GPU or more free cores";
  private static final String LINK = "a faster link";

  /** Why the worker waits, and what would help; empty if there is nothing to tell the user. */
  public String reason() {
    return text.get();
  }

  /** A wait without a reason, such as one that was saved or is about to end. */
  public static Wait since(double at) {
    return new Wait(at, true, () -> "");
  }

  /**
   * The worker's measured step or link is too slow for the plan.
   *
   * @param margin the factor by which a waiting worker must beat the limits. The pace's exchange
   *     time already includes it
   */
  static Wait tooSlow(double at, LinkTimes link, Pace pace, RoundPlan plan, double margin) {
    double step = plan.fastestStep();
    if (plan.isTooFar(pace) && link.isMostlyComputing()) {
      return of(
          at,
          "copying, encoding and adding its update takes as long as %.0f steps of the fastest"
              + " worker (expected at most %.0f for the whole exchange), so it would come too late"
              + " to help; more free cores or fewer trained parameters would help",
          link.computing / step,
          plan.longestExchange() / margin / step);
    }
    if (plan.isTooFar(pace)) {
      return of(
          at,
          "an exchange over its line takes as long as %.0f steps of the fastest worker (expected"
              + " at most %.0f), so its updates would come too late to help; a faster line, fewer"
              + " trained parameters or a longer run would help",
          pace.link() / margin / step,
          plan.longestExchange() / margin / step);
    }
    double late = plan.shortest(pace) / step;
    return of(
        at,
        "its step takes %.1f times as long as the fastest worker's (expected at most %.1f), which"
            + " would slow down the others' learning; %s%s would help",
        late,
        plan.limit() / step / (plan.waits(pace) ? 1 : margin),
        plan.runSteps() < FEWEST_ROUNDS * late && late <= MOST_STEPS ? "a longer run or " : "",
        plan.shortest(pace) > 2 * pace.seconds(pace.smallest()) && !link.isMostlyComputing()
            ? LINK
            : PROCESSOR);
  }

  /** The link needs {@code steps} for a model in two bits, and the run allows {@code most}. */
  static Wait slowLine(double at, double steps, double most, boolean tries) {
    Wait wait =
        of(
            at,
            "an exchange of the whole model over its line would take as long as %.1f steps of the"
                + " fastest worker even in 2 bits (expected at most %.1f in a run of this length),"
                + " so its updates would come too late to help; a faster line, fewer trained"
                + " parameters or a longer run would help",
            steps,
            most);
    return new Wait(at, tries, wait.text());
  }

  /** The round is still out after {@code seconds}, or {@code steps} of the fastest worker. */
  static Wait overdue(double at, double seconds, double steps) {
    return seconds < 1
        ? since(at)
        : of(
            at,
            "its round is not back after %.0f s, in which the fastest worker takes %,.0f steps; a"
                + " faster link, a GPU or more free cores would help",
            seconds,
            steps);
  }

  /** Faster workers have all places in the graph. */
  static Wait noPlace(double at, int places) {
    return of(
        at,
        "the run's graph was chosen for a few workers, and takes only the %d fastest; start it"
            + " with --job, or with --nodes-only and the number of --workers",
        places);
  }

  /** The other workers will finish the run before this worker's next step arrives. */
  public static Wait nearTheEnd(double at, TimedWorker worker) {
    return of(
        at,
        "the others will be done before its next step would arrive; %s would help",
        worker.link().times.latest() > worker.steps().step() ? LINK : PROCESSOR);
  }

  private static Wait of(double at, String format, Object... values) {
    return new Wait(at, true, () -> String.format(Locale.ROOT, format, values));
  }
}
