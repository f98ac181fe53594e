package org.estafette.kernel;

import static org.estafette.kernel.OuterKernelsVectorLoops.FLOATS;
import static org.estafette.kernel.OuterKernelsVectorLoops.WIDTH;
import static org.estafette.kernel.OuterKernelsVectorLoops.load;
import static org.estafette.kernel.OuterKernelsVectorLoops.store;

import jdk.incubator.vector.FloatVector;

/**
 * Applies one outer step to a block. There is one loop for each frequent combination of operands,
 * so that operands that a step does not use are not loaded into the cache.
 *
 * <p>Coefficients are named by source and target: {@code gm} is the coefficient of g in m.
 */
final class OuterKernelsVectorSteps {
  private OuterKernelsVectorSteps() {}

  static void step(long x, long m, long b, long g, int n, LinearStep s) {
    int full = n - n % WIDTH;
    boolean fromMomentum = s.readsMomentum();
    boolean fromGradient = s.fromGradient() != 0;
    boolean fromBuffer = s.readsBuffer();
    float decay = (float) s.decay();
    float gm = (float) s.intoMomentum();
    float gb = (float) s.intoBuffer();
    float mx = -(float) s.fromMomentum();
    float gx = -(float) s.fromGradient();
    float bx = -(float) s.fromBuffer();
    switch (s.kind()) {
      case PLAIN -> {
        if (fromGradient) {
          add(x, g, full, gx);
        }
      }
      case MOMENTUM -> {
        if (fromMomentum && fromGradient) {
          momentumBoth(x, m, g, full, decay, gm, mx, gx);
        } else if (fromMomentum) {
          momentum(x, m, g, full, decay, gm, mx);
        } else {
          intoMomentum(m, g, full, decay, gm);
          if (fromGradient) {
            add(x, g, full, gx);
          }
        }
      }
      case ACCUMULATE -> {
        if (fromMomentum && fromGradient) {
          accumulateBoth(x, m, b, g, full, gb, mx, gx);
        } else if (fromGradient) {
          accumulateGradient(x, b, g, full, gb, gx);
        } else {
          add(b, g, full, gb);
          if (fromMomentum) {
            add(x, m, full, mx);
          }
        }
      }
      case REFRESH -> {
        boolean momentum = s.writesMomentum();
        if (momentum && fromMomentum && fromGradient && !fromBuffer) {
          refreshBoth(x, m, b, g, full, decay, gm, gb, mx, gx);
        } else if (momentum && fromMomentum && !fromGradient && !fromBuffer) {
          refreshMomentum(x, m, b, g, full, decay, gm, gb, mx);
        } else if (!momentum && !fromGradient && fromBuffer) {
          refreshBuffer(x, b, g, full, gb, bx);
        } else {
          // Rare combinations: several passes over the block, which is in the cache.
          add(b, g, full, gb);
          if (momentum) {
            intoMomentum(m, b, full, decay, gm);
          }
          if (fromMomentum) {
            add(x, m, full, mx);
          }
          if (fromGradient) {
            add(x, g, full, gx);
          }
          if (fromBuffer) {
            add(x, b, full, bx);
          }
          OuterKernelsVectorLoops.fill(b, full, 0);
        }
      }
    }
    long o = 4L * full;
    OuterKernelsScalar.linearStep(x + o, m + o, b + o, g + o, s, n - full);
  }

  private static FloatVector broadcast(float value) {
    return FloatVector.broadcast(FLOATS, value);
  }

  private static void add(long to, long from, int n, float factor) {
    FloatVector f = broadcast(factor);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      store(load(from + o).fma(f, load(to + o)), to + o);
    }
  }

  private static void intoMomentum(long m, long from, int n, float decay, float gm) {
    FloatVector k = broadcast(decay);
    FloatVector t = broadcast(gm);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      store(load(m + o).fma(k, load(from + o).mul(t)), m + o);
    }
  }

  private static void momentum(long x, long m, long g, int n, float decay, float gm, float mx) {
    FloatVector k = broadcast(decay);
    FloatVector t = broadcast(gm);
    FloatVector fx = broadcast(mx);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector mi = load(m + o).fma(k, load(g + o).mul(t));
      store(mi, m + o);
      store(mi.fma(fx, load(x + o)), x + o);
    }
  }

  private static void momentumBoth(
      long x, long m, long g, int n, float decay, float gm, float mx, float gx) {
    FloatVector k = broadcast(decay);
    FloatVector t = broadcast(gm);
    FloatVector fm = broadcast(mx);
    FloatVector fg = broadcast(gx);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector gi = load(g + o);
      FloatVector mi = load(m + o).fma(k, gi.mul(t));
      store(mi, m + o);
      store(gi.fma(fg, mi.fma(fm, load(x + o))), x + o);
    }
  }

  private static void accumulateGradient(long x, long b, long g, int n, float gb, float gx) {
    FloatVector p = broadcast(gb);
    FloatVector fg = broadcast(gx);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector gi = load(g + o);
      store(gi.fma(p, load(b + o)), b + o);
      store(gi.fma(fg, load(x + o)), x + o);
    }
  }

  private static void accumulateBoth(
      long x, long m, long b, long g, int n, float gb, float mx, float gx) {
    FloatVector p = broadcast(gb);
    FloatVector fm = broadcast(mx);
    FloatVector fg = broadcast(gx);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector gi = load(g + o);
      store(gi.fma(p, load(b + o)), b + o);
      store(gi.fma(fg, load(m + o).fma(fm, load(x + o))), x + o);
    }
  }

  private static void refreshBoth(
      long x, long m, long b, long g, int n, float decay, float gm, float gb, float mx, float gx) {
    FloatVector k = broadcast(decay);
    FloatVector t = broadcast(gm);
    FloatVector p = broadcast(gb);
    FloatVector fm = broadcast(mx);
    FloatVector fg = broadcast(gx);
    FloatVector zero = FloatVector.zero(FLOATS);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector gi = load(g + o);
      FloatVector sum = gi.fma(p, load(b + o));
      FloatVector mi = load(m + o).fma(k, sum.mul(t));
      store(zero, b + o);
      store(mi, m + o);
      store(gi.fma(fg, mi.fma(fm, load(x + o))), x + o);
    }
  }

  private static void refreshMomentum(
      long x, long m, long b, long g, int n, float decay, float gm, float gb, float mx) {
    FloatVector k = broadcast(decay);
    FloatVector t = broadcast(gm);
    FloatVector p = broadcast(gb);
    FloatVector fm = broadcast(mx);
    FloatVector zero = FloatVector.zero(FLOATS);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector sum = load(g + o).fma(p, load(b + o));
      FloatVector mi = load(m + o).fma(k, sum.mul(t));
      store(zero, b + o);
      store(mi, m + o);
      store(mi.fma(fm, load(x + o)), x + o);
    }
  }

  private static void refreshBuffer(long x, long b, long g, int n, float gb, float bx) {
    FloatVector p = broadcast(gb);
    FloatVector fb = broadcast(bx);
    FloatVector zero = FloatVector.zero(FLOATS);
    for (int i = 0; i < n; i += WIDTH) {
      long o = 4L * i;
      FloatVector sum = load(g + o).fma(p, load(b + o));
      store(zero, b + o);
      store(sum.fma(fb, load(x + o)), x + o);
    }
  }

  static void adam(long x, long m, long v, long gradient, int n, AdamStep.Float32 c) {
    FloatVector beta1 = broadcast(c.beta1());
    FloatVector oneMinusBeta1 = broadcast(c.oneMinusBeta1());
    FloatVector beta2 = broadcast(c.beta2());
    FloatVector oneMinusBeta2 = broadcast(c.oneMinusBeta2());
    FloatVector scale = broadcast(c.gradientScale());
    FloatVector inverseCorrection2 = broadcast(c.inverseCorrection2());
    FloatVector epsilon = broadcast(c.epsilon());
    FloatVector decayFactor = broadcast(c.decayFactor());
    FloatVector rate = broadcast(c.rate());
    int full = n - n % WIDTH;
    for (int i = 0; i < full; i += WIDTH) {
      long o = 4L * i;
      FloatVector g = load(gradient + o).mul(scale);
      FloatVector mi = load(m + o).fma(beta1, g.mul(oneMinusBeta1));
      FloatVector vi = load(v + o).fma(beta2, g.mul(oneMinusBeta2).mul(g));
      FloatVector denominator = vi.mul(inverseCorrection2).sqrt().add(epsilon);
      store(mi, m + o);
      store(vi, v + o);
      store(load(x + o).mul(decayFactor).sub(mi.mul(rate).div(denominator)), x + o);
    }
    long o = 4L * full;
    OuterKernelsScalar.adam(x + o, m + o, v + o, gradient + o, c, n - full);
  }
}
