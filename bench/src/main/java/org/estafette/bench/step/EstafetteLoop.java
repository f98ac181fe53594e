package org.estafette.bench.step;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;

/** Estafette's own training loop. */
final class EstafetteLoop implements StepLoop {
  /** Seed of the initial parameters. */
  static final long SEED = 1;

  private static final OperatingSystemMXBean PROCESS =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private final Device device;
  private final DeviceTrainer trainer;
  private long step;

  /** With AdamW on all parameters, as in PyTorch. */
  EstafetteLoop(StepSize size, ComputePrecision precision) {
    this(size, precision, new AdamW(0.9, 0.999, 1e-8, 0.1, false));
  }

  EstafetteLoop(StepSize size, ComputePrecision precision, InnerOptimizer optimizer) {
    device = Devices.open("cpu", precision);
    LanguageModel model = size.create(device);
    Float32Vector parameters = Float32Vector.allocate(model.layout().length());
    model.initialize(parameters, SEED);
    trainer =
        new DeviceTrainer(
            device,
            model,
            size.text(),
            size.batch,
            TrainerOptions.of(optimizer, LearningRate.constant(3e-4)));
    trainer.load(parameters);
  }

  @Override
  public double run(int steps) {
    double loss = trainer.train(new TrainOrder(steps, 0, step, 0, 0), () -> false).lastLoss();
    step += steps;
    return loss;
  }

  @Override
  public long cpuNanos() {
    return PROCESS.getProcessCpuTime();
  }

  /**
   * Trains one round and returns the bytes allocated by the calling thread between its first and
   * its last step. This covers everything that a step allocates, but not what a round allocates
   * once.
   */
  long allocated(int steps) {
    BetweenSteps allocation = new BetweenSteps();
    trainer.train(new TrainOrder(steps, 0, step, 0, 0), allocation);
    step += steps;
    return allocation.bytes();
  }

  /** Called before each step; reads the thread's allocated bytes and never stops the round. */
  private static final class BetweenSteps implements BooleanSupplier {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private int calls;
    private long first;
    private long last;

    @Override
    public boolean getAsBoolean() {
      last = THREADS.getCurrentThreadAllocatedBytes();
      if (calls++ == 1) {
        first = last;
      }
      return false;
    }

    long bytes() {
      return last - first;
    }
  }

  @Override
  public void close() {
    trainer.close();
    device.close();
  }
}
