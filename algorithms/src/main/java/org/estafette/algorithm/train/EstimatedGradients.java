package org.estafette.algorithm.train;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * An inner optimizer on estimated gradients. Its moments come first, then those of the estimates.
 *
 * @param optimizer takes the steps
 * @param source estimates the gradients
 */
public record EstimatedGradients(InnerOptimizer optimizer, PortableOptimizer source)
    implements InnerOptimizer {
  public EstimatedGradients {
    Require.argument(
        !optimizer.choosesGradients(),
        "%s with estimated gradients (expected an optimizer that uses one gradient per step)",
        optimizer);
  }

  @Override
  public int moments() {
    return optimizer.moments() + source.moments();
  }

  @Override
  public int period() {
    return optimizer.period();
  }

  @Override
  public int hostCopies() {
    return optimizer.hostCopies() + source.hostCopies();
  }

  @Override
  public long workspace(Layout layout) {
    return optimizer.workspace(layout) + source.workspace(layout);
  }

  @Override
  public Step on(
      Device device,
      Layout layout,
      DeviceVector x,
      DeviceVector gradient,
      DeviceVector[] moments,
      DeviceVector work,
      Losses losses) {
    int own = optimizer.moments();
    DeviceVector[] ownMoments = Arrays.copyOf(moments, own);
    DeviceVector[] rest = Arrays.copyOfRange(moments, own, moments.length);
    long first = source.workspace(layout);
    DeviceVector ownWork = work.slice(first, work.length() - first);
    return new Steps(
        optimizer.on(device, layout, x, gradient, ownMoments, ownWork, losses),
        source.on(device, layout, x, gradient, rest, work.slice(0, first), losses));
  }

  @Override
  public Step on(
      Device device, Layout layout, DeviceVector x, DeviceVector gradient, DeviceVector[] moments) {
    return source.on(device, layout, x, gradient, moments); // Throws: losses are required.
  }

  @Override
  public Step inFloat64(
      @Nullable Layout layout,
      Float64Vector x,
      Float64Vector gradient,
      List<FlatVector> moments,
      Losses losses) {
    int own = optimizer.moments();
    List<FlatVector> rest = new ArrayList<>(moments.subList(own, moments.size()));
    return new Steps(
        optimizer.inFloat64(layout, x, gradient, moments.subList(0, own), losses),
        source.inFloat64(layout, x, gradient, rest, losses));
  }

  @Override
  public Step inFloat64(Float64Vector x, Float64Vector gradient, List<FlatVector> moments) {
    return source.inFloat64(x, gradient, moments); // Throws: losses are required.
  }

  private record Steps(Step optimizer, Step source) implements Step {
    @Override
    public void beginRound() {
      source.beginRound();
      optimizer.beginRound();
    }

    @Override
    public void endRound() {
      optimizer.endRound();
    }

    @Override
    public boolean estimates() {
      return true;
    }

    @Override
    public double lossAndGradient(long step) {
      return source.lossAndGradient(step);
    }

    @Override
    public void apply(double rate, long step, double gradientScale) {
      optimizer.apply(rate, step, gradientScale);
    }

    @Override
    public double[] numbers() {
      return optimizer.numbers();
    }

    @Override
    public @Nullable TrainedRound exchange(TrainOrder order) {
      return optimizer.exchange(order);
    }
  }
}
