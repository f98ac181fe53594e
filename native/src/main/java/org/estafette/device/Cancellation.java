package org.estafette.device;

import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Cuts a long computation short, such as a step of a large model that takes a minute. The thread
 * that starts the computation says when it is no longer wanted, and the model checks that between
 * its layers.
 *
 * <p>A cancelled model's activations and gradient are incomplete, so cancel only work whose model
 * is closed afterwards.
 */
public final class Cancellation {
  private static final ScopedValue<BooleanSupplier> CANCELLED = ScopedValue.newInstance();
  private static final BooleanSupplier NEVER = () -> false;

  private Cancellation() {}

  /**
   * Does the work on this thread.
   *
   * @throws CancellationException if {@code cancelled} was true at a {@link #check}
   */
  public static <T> T call(BooleanSupplier cancelled, Supplier<T> work) {
    return ScopedValue.where(CANCELLED, cancelled).call(work::get);
  }

  public static void run(BooleanSupplier cancelled, Runnable work) {
    ScopedValue.where(CANCELLED, cancelled).run(work);
  }

  /**
   * Does nothing outside of {@link #call}.
   *
   * @throws CancellationException if this thread's work is cancelled
   */
  public static void check() {
    if (CANCELLED.orElse(NEVER).getAsBoolean()) {
      throw new CancellationException("the computation was cancelled");
    }
  }
}
