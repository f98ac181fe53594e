package org.estafette.algorithm.outer;

import static org.estafette.algorithm.outer.OuterOptions.MOMENTUM;
import static org.estafette.algorithm.outer.OuterOptions.PERIOD;
import static org.estafette.algorithm.outer.OuterOptions.RATE;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.kernel.LinearStep;
import org.estafette.notice.Require;

/**
 * The built-in outer rules besides {@link DelayedNesterov}. ε is the outer learning rate, β the
 * momentum decay, g = w·Δ.
 */
@API(status = API.Status.STABLE)
public final class Rules {
  private Rules() {}

  static void check(double rate, double decay, int period) {
    Require.argument(rate > 0 && Double.isFinite(rate), "outer rate=%s (expected > 0)", rate);
    Require.argument(
        decay >= 0 && decay < 1, "outer momentum=%s (expected 0 <= momentum < 1)", decay);
    Require.argument(period >= 1, "outer period=%s (expected >= 1)", period);
  }

  /** x ← x − ε·g. With ε = 1 on the mean of a round, this is FedAvg. */
  public record Sgd(double rate) implements OuterRule {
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
   * Buffered Nesterov, "delayed_sgd": the mean of N pushes makes one Nesterov step; in between, the
   * parameters do not change.
   */
  public record BufferedNesterov(double rate, double decay, int period) implements OuterRule {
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
