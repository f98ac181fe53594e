package org.estafette.bench.gpu;

import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.device.Device;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * As {@link Exchange}, but with a worker that overlaps exchange and training ({@code
 * exchange.overlap}): it sends the pseudo-gradient and receives the answer during the next round's
 * steps.
 */
final class OverlappedExchange {
  private final DeviceTrainer trainer;
  private final Exchange exchange;
  private @Nullable Lease delta;
  private PendingCopy download = PendingCopy.DONE;
  private @Nullable Lease base;
  private PendingCopy upload = PendingCopy.DONE;
  private boolean hasBase = true;

  private OverlappedExchange(DeviceTrainer trainer, Exchange exchange) {
    this.trainer = trainer;
    this.exchange = exchange;
  }

  /** Tokens per second over rounds of {@code steps} local steps, after one for warm-up. */
  static double tokensPerSecond(Device device, Gpt2 model, int rounds, int steps) {
    try (DeviceTrainer trainer = model.trainer(device, true);
        Exchange exchange = new Exchange(model.start(device))) {
      double seconds = new OverlappedExchange(trainer, exchange).rounds(device, rounds, steps);
      return (double) rounds * steps * model.tokensPerStep() / seconds;
    }
  }

  private double rounds(Device device, int rounds, int steps) {
    long start = 0;
    for (int r = -1; r < rounds; r++) {
      if (r == 0) {
        start = System.nanoTime();
      }
      trainer.train(Gpt2.order(steps, (long) (r + 1) * steps), this::betweenSteps);
      sendDelta();
      if (!hasBase) {
        uploadBase(base == null ? exchange.worker.next() : base);
        endOverlap();
      }
      Lease lease = exchange.worker.pool.lease();
      download = trainer.startPseudoGradient(lease.vector());
      delta = lease;
      trainer.startOverlap();
      hasBase = false;
    }
    device.synchronize();
    double seconds = (System.nanoTime() - start) / 1e9;
    sendDelta();
    exchange.worker.next().close();
    return seconds;
  }

  private boolean betweenSteps() {
    if (delta != null && download.arrived()) {
      sendDelta();
    }
    if (delta == null && base == null && !hasBase) {
      Lease answer = exchange.worker.incoming.poll();
      if (answer != null) {
        uploadBase(answer);
      }
    }
    if (base != null && upload.arrived()) {
      endOverlap();
    }
    return false;
  }

  private void sendDelta() {
    if (delta != null) {
      download.await();
      exchange.push(delta);
      delta = null;
    }
  }

  private void uploadBase(Lease answer) {
    if (base == null) {
      base = answer;
      upload = trainer.startBaseUpload(answer.vector());
    }
  }

  private void endOverlap() {
    if (base != null) {
      upload.await();
      trainer.endOverlap();
      base.close();
      base = null;
      hasBase = true;
    }
  }
}
