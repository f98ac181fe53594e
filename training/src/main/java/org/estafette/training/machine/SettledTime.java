package org.estafette.training.machine;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/**
 * Times a step once it has stopped getting faster. Until the JVM has compiled it, it is up to a
 * thousand times slower, and may stay so for a while; so the compiler must have come to rest too.
 */
final class SettledTime {
  private static final double STEADY_SECONDS = 0.4;
  private static final int STEADY_STEPS = 3;
  private static final double GAIN = 1.1;

  /** The share of the time for which a compiler at rest may work. */
  private static final double COMPILING = 0.3;

  private SettledTime() {}

  /** The seconds of the fastest step; NaN if it does not settle within that many. */
  static double of(Runnable step, double longest) {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    boolean known = compiler != null && compiler.isCompilationTimeMonitoringSupported();
    return of(
        step,
        longest,
        () -> System.nanoTime() / 1e9,
        () -> known ? compiler.getTotalCompilationTime() / 1e3 : 0);
  }

  /** {@code compiled} gives the seconds that the JIT compiler has worked so far. */
  static double of(Runnable step, double longest, DoubleSupplier clock, DoubleSupplier compiled) {
    double began = clock.getAsDouble();
    double now = began;
    double fastest = Double.POSITIVE_INFINITY;
    while (now - began < longest) {
      double from = now;
      double compiledBefore = compiled.getAsDouble();
      double fastestBefore = fastest;
      for (int steps = 0;
          (steps < STEADY_STEPS || now - from < STEADY_SECONDS) && now - began < longest;
          steps++) {
        double before = now;
        step.run();
        now = clock.getAsDouble();
        fastest = Math.min(fastest, now - before);
      }
      if (GAIN * fastest >= fastestBefore
          && compiled.getAsDouble() - compiledBefore <= COMPILING * (now - from)) {
        return fastest;
      }
    }
    return Double.NaN;
  }
}
