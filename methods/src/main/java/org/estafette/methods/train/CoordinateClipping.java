package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Momentum;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/**
 * Heavy-ball momentum whose largest coordinates are clipped to the largest remaining one (Pan and
 * Li, arXiv 2306.00204), so that a few directions of high curvature no longer limit the learning
 * rate.
 *
 * <p>m ← momentum·m + g; x ← x − rate·clip(m)
 *
 * @param fraction share of all parameters, rounded up, that are clipped at each step
 * @param momentum in [0, 1)
 * @param weightDecay coupled weight decay
 */
public record CoordinateClipping(double fraction, double momentum, double weightDecay)
    implements PortableOptimizer {
  public CoordinateClipping {
    InnerOptimizers.belowOne("fraction", fraction);
    InnerOptimizers.belowOne("momentum", momentum);
    InnerOptimizers.atLeastZero("weightDecay", weightDecay);
  }

  @Override
  public int moments() {
    return 1;
  }

  @Override
  public Step on(Vectors v) {
    Threshold threshold = new Threshold();
    Elementwise each = new Elementwise(1);
    FlatVector m = v.moments().getFirst();
    FlatVector update = v.gradient();
    long d = v.layout().parameters();
    long cut = Math.min(d - 1, (long) Math.ceil(fraction * d));
    return (rate, step, scale) -> {
      InnerOptimizers.scaleAndDecay(v.x(), v.gradient(), weightDecay, scale);
      m.scale(momentum);
      m.axpy(1, v.gradient());
      update.copyFrom(m);
      double limit = cut > 0 ? threshold.below(update, cut) : Double.NaN;
      if (!Double.isNaN(limit)) { // NaN if there is nothing to clip or the run has diverged.
        each.apply(
            (values, from, count) -> {
              for (int i = 0; i < count; i++) {
                values[0][i] = Math.clamp(values[0][i], -limit, limit);
              }
            },
            1,
            update);
      }
      v.x().axpy(-rate, update);
    };
  }

  /**
   * Finds the k-th largest magnitude by radix selection, 8 bits at a time, without a copy of the
   * vector.
   */
  public static final class Threshold {
    private static final int DIGIT = 8;

    /** Bits of a float64 that are 0 if it was a float32. */
    private static final int BEYOND_FLOAT32 = 29;

    private final long[] counts = new long[1 << DIGIT];
    private final Elementwise each = new Elementwise(1);

    /**
     * The largest magnitude after skipping the {@code larger} largest ones.
     *
     * @param larger below the vector's length
     */
    public double below(FlatVector vector, long larger) {
      long known = 0;
      long rest = larger;
      int minShift = vector.precision() == Precision.FLOAT32 ? BEYOND_FLOAT32 - DIGIT : -1;
      for (int shift = Long.SIZE - DIGIT; shift > minShift; shift -= DIGIT) {
        Arrays.fill(counts, 0);
        count(vector, known, shift);
        int digit = counts.length - 1;
        while (digit > 0 && counts[digit] <= rest) {
          rest -= counts[digit--];
        }
        known |= (long) digit << shift;
      }
      return Double.longBitsToDouble(known);
    }

    /** Counts the digit at {@code shift} of the magnitudes that begin like {@code known}. */
    private void count(FlatVector vector, long known, int shift) {
      int above = shift + DIGIT;
      each.apply(
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              long bits = Double.doubleToRawLongBits(Math.abs(values[0][i]));
              if (above == Long.SIZE || bits >>> above == known >>> above) {
                counts[(int) (bits >>> shift) & counts.length - 1]++;
              }
            }
          },
          0,
          vector);
    }
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Double> FRACTION =
        Option.number(
            "clipped-share",
            0.1,
            Range.below(0, 1),
            "Share of the parameters whose steps are clipped to the largest of the others.");
    private static final Option<Double> DECAY = WEIGHT_DECAY.withDefault(0.0);

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "coordinate-clipping",
          "Momentum without its largest coordinates.",
          FRACTION,
          Momentum.DECAY,
          DECAY);
    }

    @Override
    public InnerOptimizer create(OptionValues options) {
      return new CoordinateClipping(
          options.get(FRACTION), options.get(Momentum.DECAY), options.get(DECAY));
    }
  }
}
