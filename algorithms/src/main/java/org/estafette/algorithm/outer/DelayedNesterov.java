package org.estafette.algorithm.outer;

import static org.estafette.algorithm.outer.OuterOptions.MOMENTUM;
import static org.estafette.algorithm.outer.OuterOptions.PERIOD;
import static org.estafette.algorithm.outer.OuterOptions.RATE;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.kernel.LinearStep;
import org.estafette.notice.Texts;

/**
 * Delayed Nesterov (Liu et al., arXiv 2401.09135, Algorithm 3): each update g = w·Δ moves the model
 * at once, and the momentum is renewed only with each N-th.
 *
 * <pre>
 * b ← b + g
 * (t+1) mod N = 0:  m ← βm + b/N;  x ← x − ε((1 − cN + c)·β·m + g/N);  b ← 0
 * otherwise:        x ← x − ε( c·β·m + g/N)
 * </pre>
 *
 * <p>It is the mailbox of an asynchronous server and its outer rule as well, so that a fused kernel
 * takes the {@link #step}. Synchronous rounds and other servers use only the rule.
 *
 * @param rate ε
 * @param decay β
 * @param period N ≥ 1
 * @param spread c in [0, 1/N]: how much of the momentum is applied between two renewals
 */
public record DelayedNesterov(double rate, double decay, int period, double spread)
    implements Mailbox, OuterRule {
  public DelayedNesterov {
    Rules.check(rate, decay, period);
    if (!(spread >= 0 && spread <= 1.0 / period + 1e-12)) {
      throw new IllegalArgumentException(
          Texts.format(
              "delayed-Nesterov spread c=%s (expected 0 <= c <= 1/N = %s)", spread, 1.0 / period));
    }
  }

  /** Answers at once, because the buffer b stands in for a wait for the other workers. */
  @Override
  public void receive(Arrival update, Context run) {
    run.apply(update, update.weight());
    run.answer(update.sender());
  }

  @Override
  public LinearStep step(long t, double weight) {
    double fromGradient = rate * weight / period;
    if ((t + 1) % period == 0) {
      double share = 1 - spread * period + spread;
      return LinearStep.refresh(decay, 1.0 / period, weight, rate * share * decay, fromGradient, 0);
    }
    return LinearStep.accumulate(weight, rate * spread * decay, fromGradient);
  }

  @Override
  public boolean keepsMomentum() {
    return true;
  }

  @Override
  public boolean keepsBuffer() {
    return true;
  }

  @Override
  public double displacement(double weight) {
    return weight * rate / (period * (1 - decay));
  }

  @AutoService(OuterProvider.class)
  public static final class Provider extends LinearProvider {
    private static final Option<Double> SPREAD =
        Option.number(
            "spread",
            0.0,
            Range.within(0, 1),
            "c: momentum applied between two refreshes, at most 1/N.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "delayed-nesterov",
          "Each push moves the parameters, every N-th the momentum.",
          RATE,
          MOMENTUM,
          PERIOD,
          SPREAD);
    }

    @Override
    public DelayedNesterov rule(Request request) {
      return new DelayedNesterov(
          request.get(RATE),
          request.get(MOMENTUM),
          OuterOptions.period(request),
          request.get(SPREAD));
    }

    @Override
    public boolean averages() {
      return true;
    }
  }
}
