package org.estafette.training.run;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * A run whose parameter i counts how often example i has entered the model. Whatever happens to
 * pushes, servers and checkpoints on the way, the last model tells what it was trained on.
 */
public final class Tally {
  public static final int EXAMPLES = 96;

  private Tally() {}

  /**
   * The settings of such a run.
   *
   * @param more "key=value key=value"
   */
  public static Map<String, String> settings(String more) {
    String all =
        "data.kind=%s model.kind=%s model.context=16 model.batch=2 tuning=off inner.optimizer=sgd"
            + " inner.rate=1 inner.clip=0 inner.weight-decay=0 schedule.floor=1"
            + " schedule.warmup=0 outer.rule=sgd outer.rate=1 outer.weight=1 local-steps.count=4"
            + " guard.outliers=false evaluation.every=1 evaluation.sample=0 "
            + more.replace("strategy=sync", "strategy=sync outer.aggregation.rule=%s");
    Map<String, String> settings = new LinkedHashMap<>();
    for (String setting :
        String.format(
                Locale.ROOT, all, quoted(Data.class), quoted(Counter.class), quoted(Sum.class))
            .split(" ")) {
      String[] pair = setting.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    return settings;
  }

  private static String quoted(Class<?> type) {
    return '"' + type.getName() + '"';
  }

  /** How often each example is in these parameters. */
  public static long[] counts(FlatVector parameters, int scale) {
    return IntStream.range(0, EXAMPLES)
        .mapToLong(i -> Math.round(scale * parameters.get(i)))
        .toArray();
  }

  /** Examples of 2 to 12 tokens, all of which are the example's number. */
  public static final class Data implements DatasetProvider {
    @Override
    public Dataset open(DatasetRequest request) {
      List<Example> all =
          IntStream.range(0, request.integer("examples", EXAMPLES))
              .mapToObj(Data::example)
              .toList();
      return new ExampleDataset(
          new Examples(all, all.subList(0, 4), false, 0, new Examples.Trace(List.of(), "", "")),
          new ByteTokenizer(),
          request);
    }

    private static Example example(int number) {
      int[] tokens = new int[2 + number * 7 % 11];
      Arrays.fill(tokens, number);
      BitSet counted = new BitSet();
      counted.set(0, tokens.length);
      return new Example(tokens, counted);
    }
  }

  /** Adds up the pushes of a synchronous round. */
  public static final class Sum implements Aggregation {
    @Override
    public void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count) {
      into.fill(0);
      for (int i = 0; i < count; i++) {
        into.axpy(1, deltas[i]);
      }
    }
  }

  /** Its gradient is −1 for each example of the batch. */
  public static final class Counter implements ModelProvider {
    @Override
    public Model create(Request request) {
      Layout layout = Layout.of("counts", EXAMPLES);
      Float32Vector seen = Float32Vector.allocate(layout.length());
      return new Model() {
        @Override
        public Layout layout() {
          return layout;
        }

        @Override
        public void initialize(Float32Vector parameters, long seed) {
          parameters.fill(0);
        }

        @Override
        public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
          Batch.Tokens tokens = (Batch.Tokens) batch;
          seen.fill(0);
          for (int i = 0; i < tokens.targets().length; i++) {
            if (tokens.targets()[i] == Batch.Tokens.END) {
              seen.set(tokens.inputs()[i], seen.get(tokens.inputs()[i]) - 1);
            }
          }
          request.device().upload(seen, gradient);
          return 1;
        }

        @Override
        public double loss(Batch batch, DeviceVector parameters) {
          return 1;
        }

        @Override
        public boolean readsExamples() {
          return true;
        }

        @Override
        public void close() {}
      };
    }
  }
}
