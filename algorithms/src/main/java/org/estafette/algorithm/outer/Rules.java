package org.estafette.algorithm.outer;

import static org.estafette.algorithm.outer.OuterOptions.MOMENTUM;
import static org.estafette.algorithm.outer.OuterOptions.PERIOD;
import static org.estafette.algorithm.outer.OuterOptions.RATE;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.kernel.LinearStep;

/** The built-in outer rules. ε is the outer learning rate, β the momentum decay, g = w·Δ. */
@API(status = API.Status.STABLE)
public final class Rules {
  private Rules() {}

  private static void check(double rate, double decay, int period) {
    if (!(rate > 0) || !Double.isFinite(rate)) {
      throw new IllegalArgumentException("outer rate=" + rate + " (expected > 0)");
    }
    if (!(decay >= 0 && decay < 1)) {
      throw new IllegalArgumentException(
          "outer momentum=" + decay + " (expected 0 <= momentum < 1)");
    }
    if (period < 1) {
      throw new IllegalArgumentException("outer period=" + period + " (expected >= 1)");
    }
  }

  /** x ← x − ε·g. With ε = 1 on the mean of a round, this is FedAvg. */
  public record Sgd(double rate) implements OuterRule {
    /** Checks the rate. */
    public Sgd {
      check(rate, 0, 1);
    }

    @Override
    public LinearStep step(long counter, double weight) {
      return LinearStep.plain(rate * weight);
    }

    @Override
    public boolean keepsMomentum() {
      return false;
    }

    @Override
    public boolean keepsBuffer() {
      return false;
    }

    @Override
    public double displacement(double weight) {
      return weight * rate;
    }

    /** {@code outer.rule = "sgd"}. */
    @AutoService(OuterProvider.class)
    public static final class Provider extends LinearProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of("sgd", "Plain steps; in rounds with rate 1, FedAvg.", RATE);
      }

      @Override
      OuterRule rule(Request request) {
        return new Sgd(request.get(RATE));
      }
    }
  }

  /** Heavy-ball: m ← βm + g; x ← x − ε·m. */
  public record HeavyBall(double rate, double decay) implements OuterRule {
    /** Checks rate and decay. */
    public HeavyBall {
      check(rate, decay, 1);
    }

    @Override
    public LinearStep step(long counter, double weight) {
      return LinearStep.momentum(decay, weight, rate, 0);
    }

    @Override
    public boolean keepsMomentum() {
      return true;
    }

    @Override
    public boolean keepsBuffer() {
      return false;
    }

    @Override
    public double displacement(double weight) {
      return weight * rate / (1 - decay);
    }

    /** {@code outer.rule = "heavy-ball"}. */
    @AutoService(OuterProvider.class)
    public static final class Provider extends LinearProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of("heavy-ball", "Heavy-ball momentum on each push.", RATE, MOMENTUM);
      }

      @Override
      OuterRule rule(Request request) {
        return new HeavyBall(request.get(RATE), request.get(MOMENTUM));
      }
    }
  }

  /** Nesterov as in PyTorch: m ← βm + g; x ← x − ε(g + β·m). */
  public record Nesterov(double rate, double decay) implements OuterRule {
    /** Checks rate and decay. */
    public Nesterov {
      check(rate, decay, 1);
    }

    @Override
    public LinearStep step(long counter, double weight) {
      return LinearStep.momentum(decay, weight, rate * decay, rate * weight);
    }

    @Override
    public boolean keepsMomentum() {
      return true;
    }

    @Override
    public boolean keepsBuffer() {
      return false;
    }

    @Override
    public double displacement(double weight) {
      return weight * rate / (1 - decay);
    }

    /** {@code outer.rule = "nesterov"}. */
    @AutoService(OuterProvider.class)
    public static final class Provider extends LinearProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of(
            "nesterov", "Nesterov momentum on each push; in rounds, DiLoCo.", RATE, MOMENTUM);
      }

      @Override
      OuterRule rule(Request request) {
        return new Nesterov(request.get(RATE), request.get(MOMENTUM));
      }
    }
  }

  /**
   * Delayed Nesterov (Liu et al., arXiv 2401.09135, Algorithm 3): the gradient is applied at each
   * push, the momentum is updated only at each N-th.
   *
   * <pre>
   * b ← b + g
   * (t+1) mod N = 0:  m ← βm + b/N;  x ← x − ε((1 − cN + c)·β·m + g/N);  b ← 0
   * otherwise:        x ← x − ε( c·β·m + g/N)
   * </pre>
   *
   * @param period N ≥ 1
   * @param spread c in [0, 1/N]: how much of the momentum is applied between updates
   */
  public record DelayedNesterov(double rate, double decay, int period, double spread)
      implements OuterRule {
    /** Checks all values. */
    public DelayedNesterov {
      check(rate, decay, period);
      if (!(spread >= 0 && spread <= 1.0 / period + 1e-12)) {
        throw new IllegalArgumentException(
            "delayed-Nesterov spread c="
                + spread
                + " (expected 0 <= c <= 1/N = "
                + 1.0 / period
                + ")");
      }
    }

    @Override
    public LinearStep step(long counter, double weight) {
      double fromGradient = rate * weight / period;
      if ((counter + 1) % period == 0) {
        double share = 1 - spread * period + spread;
        return LinearStep.refresh(
            decay, 1.0 / period, weight, rate * share * decay, fromGradient, 0);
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

    /** {@code outer.rule = "delayed-nesterov"}. */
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
      OuterRule rule(Request request) {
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

  /**
   * Buffered Nesterov, "delayed_sgd": the mean of N pushes makes one Nesterov step; in between, the
   * parameters do not change.
   */
  public record BufferedNesterov(double rate, double decay, int period) implements OuterRule {
    /** Checks all values. */
    public BufferedNesterov {
      check(rate, decay, period);
    }

    @Override
    public LinearStep step(long counter, double weight) {
      double into = weight / period;
      if ((counter + 1) % period == 0) {
        return LinearStep.refresh(decay, 1, into, rate * decay, 0, rate);
      }
      return LinearStep.accumulate(into, 0, 0);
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

    /** {@code outer.rule = "buffered-nesterov"}. */
    @AutoService(OuterProvider.class)
    public static final class Provider extends LinearProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of(
            "buffered-nesterov",
            "A Nesterov step with the mean of N pushes (delayed_sgd).",
            RATE,
            MOMENTUM,
            PERIOD);
      }

      @Override
      OuterRule rule(Request request) {
        return new BufferedNesterov(
            request.get(RATE), request.get(MOMENTUM), OuterOptions.period(request));
      }

      @Override
      public boolean averages() {
        return true;
      }

      @Override
      public Optional<OuterProvider> stepOfBuffer() {
        return Optional.of(new Nesterov.Provider());
      }
    }
  }

  /** FedBuff (Nguyen et al., 2022): x ← x − (η_g/K)·Σ of K weighted pushes; no momentum. */
  public record FedBuff(double rate, int period) implements OuterRule {
    /** Checks all values. */
    public FedBuff {
      check(rate, 0, period);
    }

    @Override
    public LinearStep step(long counter, double weight) {
      if ((counter + 1) % period == 0) {
        return LinearStep.refresh(0, 0, weight, 0, 0, rate / period);
      }
      return LinearStep.accumulate(weight, 0, 0);
    }

    @Override
    public boolean keepsMomentum() {
      return false;
    }

    @Override
    public boolean keepsBuffer() {
      return true;
    }

    @Override
    public double displacement(double weight) {
      return weight * rate / period;
    }

    /** {@code outer.rule = "fedbuff"}. */
    @AutoService(OuterProvider.class)
    public static final class Provider extends LinearProvider {
      @Override
      public MethodInfo methodInfo() {
        return MethodInfo.of("fedbuff", "A plain step with the mean of N pushes.", RATE, PERIOD);
      }

      @Override
      OuterRule rule(Request request) {
        return new FedBuff(request.get(RATE), OuterOptions.period(request));
      }

      @Override
      public boolean averages() {
        return true;
      }

      @Override
      public Optional<OuterProvider> stepOfBuffer() {
        return Optional.of(new Sgd.Provider());
      }
    }
  }
}
