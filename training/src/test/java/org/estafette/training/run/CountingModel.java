package org.estafette.training.run;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A tiny GPT whose steps are counted under the option {@code counter}. The thread that the option
 * {@code fails} names fails at its tenth step. Steps of threads whose names begin with the option
 * {@code holds} block once the total reaches {@code hold-from}, until {@link #release}. No first
 * step ends before {@code start-together} workers have begun theirs.
 */
public final class CountingModel implements ModelProvider {
  private static final Map<String, AtomicLong> STEPS = new ConcurrentHashMap<>();

  private static final Map<String, CountDownLatch> HELD = new ConcurrentHashMap<>();
  private static final Map<String, CountDownLatch> STARTED = new ConcurrentHashMap<>();

  /** Unblocks the steps. */
  public static void release(String counter) {
    held(counter).countDown();
  }

  private static CountDownLatch held(String counter) {
    return HELD.computeIfAbsent(counter, c -> new CountDownLatch(1));
  }

  /** Local steps that were begun under that name. */
  public static long steps(String counter) {
    return STEPS.computeIfAbsent(counter, c -> new AtomicLong()).get();
  }

  @Override
  public Model create(Request request) {
    String counter = request.options().getOrDefault("counter", "");
    AtomicLong steps = STEPS.computeIfAbsent(counter, c -> new AtomicLong());
    Gpt gpt =
        new Gpt(
            request.device(), new GptConfig(GptConfig.BYTES, 16, 1, 2, 16, true), request.batch());
    int together = Integer.parseInt(request.options().getOrDefault("start-together", "0"));
    CountDownLatch started = STARTED.computeIfAbsent(counter, _ -> new CountDownLatch(together));
    return new Counting(gpt, steps, held(counter), started, request.options());
  }

  private static final class Counting implements Model {
    private final Gpt gpt;
    private final AtomicLong steps;
    private final CountDownLatch held;
    private final CountDownLatch started;
    private final String fails;
    private final String holds;
    private final long holdFrom;
    private int own;

    Counting(
        Gpt gpt,
        AtomicLong steps,
        CountDownLatch held,
        CountDownLatch started,
        Map<String, String> options) {
      this.gpt = gpt;
      this.steps = steps;
      this.held = held;
      this.started = started;
      this.fails = options.getOrDefault("fails", "nobody");
      this.holds = options.getOrDefault("holds", "nobody");
      this.holdFrom = Long.parseLong(options.getOrDefault("hold-from", "0"));
    }

    @Override
    public Layout layout() {
      return gpt.layout();
    }

    @Override
    public void initialize(Float32Vector parameters, long seed) {
      gpt.initialize(parameters, seed);
    }

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      String thread = Thread.currentThread().getName();
      if (++own == 10 && thread.equals(fails)) {
        throw new IllegalStateException("no tenth step");
      }
      try {
        if (own == 1) {
          started.countDown();
          started.await();
        }
        if (steps.incrementAndGet() > holdFrom && thread.startsWith(holds)) {
          held.await();
        }
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return gpt.lossAndGradient(batch, parameters, gradient);
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      return gpt.loss(batch, parameters);
    }

    @Override
    public void close() {
      gpt.close();
    }
  }
}
