package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.Dsp;
import org.estafette.algorithm.stage.Ouroboros;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.Stash;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.algorithm.stage.chain.StageNeeds;
import org.estafette.algorithm.stage.chain.StageWork;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.simulation.chain.VirtualChain;
import org.jspecify.annotations.Nullable;

/**
 * Stale backpropagation: a chain of real stages under the real schedules, each with one weight. All
 * layers but the last end in tanh, and the loss is half the squared error.
 */
final class StageReplays {
  private StageReplays() {}

  static List<Check> staleBackprop(Trace trace) {
    List<Check> checks = new ArrayList<>();
    trace
        .outputs()
        .properties()
        .forEach(variant -> {
          Schedule schedule =
              switch (variant.getKey()) {
                case "ouroboros" -> new Ouroboros();
                case "dsp_current_weights" -> new Dsp(1);
                case "pipelined_weight_stash" -> new Stash(1);
                default ->
                    throw new IllegalArgumentException("no schedule for " + variant.getKey());
              };
          Compare compare = trace.compare(" " + variant.getKey());
          ticks(trace.inputs(), schedule, variant.getValue(), compare);
          withoutUpdates(trace.inputs(), schedule, compare);
          checks.add(compare.done());
        });
    return checks;
  }

  private static void ticks(JsonNode inputs, Schedule schedule, JsonNode ticks, Compare compare) {
    // The trace does not drain its pipeline, as the end of a round does.
    List<Layer> layers = train(inputs, schedule, inputs.get("lr").asDouble(), ticks.size() + 1);
    int stages = layers.size();
    for (int tick = 0; tick < ticks.size(); tick++) {
      double[] g = new double[stages];
      double[] w = Trace.numbers(inputs.get("w0"));
      for (int j = 0; j < stages; j++) {
        // A stage that steps on its own begins when the first gradient has come back.
        int step = schedule.commonStep() ? tick : tick - (2 * stages - 2 - j);
        if (step >= 0) {
          g[j] = layers.get(j).updates.get(step).gradient();
          w[j] = layers.get(j).updates.get(step).weight();
        }
      }
      compare.vector("g of tick " + tick, ticks.get(tick).get("g"), g);
      compare.vector("w of tick " + tick, ticks.get(tick).get("w"), w);
    }
  }

  /** With a rate of 0 all gradients are exact, and a stage holds no more inputs than it must. */
  private static void withoutUpdates(JsonNode inputs, Schedule schedule, Compare compare) {
    double[] w = Trace.numbers(inputs.get("w0"));
    int stages = w.length;
    int batches = inputs.get("X").size();
    List<Layer> layers = train(inputs, schedule, 0, batches + 2 * stages);
    for (int batch = 0; batch < batches; batch++) {
      double[] h = new double[stages];
      h[0] = inputs.get("X").get(batch).asDouble();
      for (int j = 1; j < stages; j++) {
        h[j] = Math.tanh(w[j - 1] * h[j - 1]);
      }
      double d = w[stages - 1] * h[stages - 1] - inputs.get("Y").get(batch).asDouble();
      for (int j = stages - 1; j >= 0; j--) {
        int step = batch + (schedule.commonStep() ? stages - 1 - j : 0);
        compare.number(
            "g[" + j + "] of batch " + batch + " at rate 0",
            d * h[j],
            layers.get(j).updates.get(step).gradient());
        d *= w[j] * (1 - h[j] * h[j]);
      }
    }
    for (int j = 0; j < stages - 1; j++) {
      int gap = (schedule.commonStep() ? 1 : 2) * (stages - 1 - j);
      compare.number("inputs held by stage " + j, gap + 1, layers.get(j).mostHeld);
    }
  }

  private static List<Layer> train(JsonNode inputs, Schedule schedule, double rate, int steps) {
    int stages = inputs.get("w0").size();
    ChainPlan plan =
        new ChainPlan(
            1,
            IntStream.range(0, stages)
                .mapToObj(j -> new ChainPlan.Member(j + 1, new LayerRange(j, j + 1), false))
                .toList(),
            1,
            1,
            1);
    Layout.Builder whole = Layout.builder();
    List<Layout> layouts = new ArrayList<>();
    List<Layer> layers = new ArrayList<>();
    for (int j = 0; j < stages; j++) {
      whole.add("w" + j, 1);
      layouts.add(Layout.of("w" + j, 1));
      layers.add(
          new Layer(inputs, j, layouts.get(j).length(), StageNeeds.of(schedule, plan.position(j))));
    }
    // The one token of a batch is the number of its example.
    BatchSource examples =
        (into, _, step) ->
            ((Batch.Tokens) into).inputs()[0] = (int) (step % inputs.get("X").size());
    try (ChainTrainer trainer =
        new ChainTrainer(
            plan,
            schedule,
            whole.build(),
            layouts,
            examples,
            TrainerOptions.of(new Sgd(0), LearningRate.constant(rate)),
            Devices.open("cpu"),
            new VirtualChain(
                plan, (j, sender) -> new Stage(plan, j, schedule, layers.get(j), sender)))) {
      trainer.train(new TrainOrder(steps, 0, 0, 0, 1), () -> false);
    }
    return layers;
  }

  private record Update(double gradient, double weight) {}

  /** Computes in float64, and sends each number as the bytes of two elements. */
  private static final class Layer implements StageWork {
    private final List<Update> updates = new ArrayList<>();
    private final JsonNode data;
    private final long length;
    private final boolean recomputes;
    private final double[] inputs;
    private final double[] outputs;
    private final double[] stashes;
    private double weight;
    private double gradient;
    private int held;
    private int mostHeld;

    Layer(JsonNode data, int index, long length, StageNeeds needs) {
      this.data = data;
      this.length = length;
      this.recomputes = needs.recomputes();
      this.inputs = new double[needs.slots()];
      this.outputs = new double[needs.slots()];
      this.stashes = new double[needs.stashes()];
      this.weight = data.get("w0").get(index).asDouble();
    }

    private static double get(Float32Vector from) {
      return from.segment().get(ValueLayout.JAVA_DOUBLE_UNALIGNED, 0);
    }

    private static void put(@Nullable Float32Vector to, double value) {
      if (to != null) {
        to.segment().set(ValueLayout.JAVA_DOUBLE_UNALIGNED, 0, value);
      }
    }

    private double input(Batch.Tokens batch, @Nullable Float32Vector in) {
      return in == null ? data.get("X").get(batch.inputs()[0]).asDouble() : get(in);
    }

    @Override
    public void forward(
        int slot, Batch.Tokens batch, @Nullable Float32Vector in, Float32Vector out) {
      mostHeld = Math.max(mostHeld, ++held);
      inputs[slot] = input(batch, in);
      outputs[slot] = Math.tanh(weight * inputs[slot]);
      put(out, outputs[slot]);
    }

    @Override
    public void backward(int slot, int stash, Float32Vector dOut, @Nullable Float32Vector dIn) {
      held--;
      double w = stash == CURRENT ? weight : stashes[stash];
      double out = recomputes ? Math.tanh(w * inputs[slot]) : outputs[slot];
      double d = get(dOut) * (1 - out * out);
      gradient += d * inputs[slot];
      put(dIn, d * w);
    }

    @Override
    public double lossAndBackward(
        Batch.Tokens batch, @Nullable Float32Vector in, double scale, @Nullable Float32Vector dIn) {
      double x = input(batch, in);
      double error = weight * x - data.get("Y").get(batch.inputs()[0]).asDouble();
      gradient += scale * error * x;
      put(dIn, scale * error * weight);
      return error * error / 2;
    }

    @Override
    public void beginGradient() {
      gradient = 0;
    }

    @Override
    public double squaredGradient(long offset, long count) {
      return gradient * gradient;
    }

    @Override
    public void stash(int stash) {
      stashes[stash] = weight;
    }

    @Override
    public void step(double rate, long number, double gradientScale) {
      weight -= rate * gradientScale * gradient;
      updates.add(new Update(gradient, weight));
    }

    @Override
    public long boundary(Batch.Tokens batch) {
      return Double.BYTES / Float.BYTES;
    }

    @Override
    public long length() {
      return length;
    }

    @Override
    public int moments() {
      return 0;
    }

    @Override
    public void write(int vector, long offset, Float32Vector from) {
      throw new UnsupportedOperationException("float32 would round the weight");
    }

    @Override
    public void read(int vector, long offset, Float32Vector into) {
      throw new UnsupportedOperationException("float32 would round the weight");
    }

    @Override
    public boolean endRound() {
      return Double.isFinite(weight);
    }

    @Override
    public void resetMoments() {}

    @Override
    public void close() {}
  }
}
