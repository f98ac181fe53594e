package org.estafette.lab.reproduce;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.estafette.format.data.file.UnreadableDataException;

/** Simulated machines, with their speeds relative to the fastest. */
record Crowd(String name, List<Double> speeds) {
  /** Of the fastest machine, during which the crowd could compute a run's tokens. */
  static final int STEPS = 250;

  /** A narrower model stops learning before the longest runs end, which inflates all speedups. */
  static final int WIDTH = 64;

  private static final int CONTEXT = 32;
  private static final int VALIDATION_SEQUENCES = 2048;

  static Crowd equal(int machines) {
    return new Crowd(machines + " equal", Collections.nCopies(machines, 1.0));
  }

  /** From 1/30 to 1 in equal ratios, and shuffled, since slots decide who is whose neighbour. */
  static Crowd mixed(int machines) {
    List<Double> speeds = new ArrayList<>();
    for (int i = 0; i < machines; i++) {
      speeds.add(Math.pow(30, -i / Math.max(1.0, machines - 1)));
    }
    Collections.shuffle(speeds, new Random(machines));
    return new Crowd(machines + " mixed", speeds);
  }

  static Crowd tail(int machines) {
    List<Double> speeds = new ArrayList<>(Collections.nCopies(machines, 0.05));
    speeds.set(0, 1.0);
    return new Crowd("1, and " + (machines - 1) + " of 0.05", speeds);
  }

  double totalSpeed() {
    return speeds.stream().mapToDouble(speed -> speed).sum();
  }

  /** What the crowd can compute during a run. */
  long sequences() {
    return Math.round(totalSpeed() * STEPS);
  }

  /**
   * Trains with one optimizer.
   *
   * @param speed in sequences a second
   */
  static VirtualRun alone(
      String text, long seed, BatchAndRate setting, long sequences, double speed)
      throws UnreadableDataException {
    Map<String, String> settings = new HashMap<>(setting.alone());
    settings.put("workers.step-seconds", Double.toString(setting.batch() / speed));
    long steps = Math.max(1, Math.round((double) sequences / setting.batch()));
    return equal(1).train(text, seed, setting.batch(), steps * setting.batch(), settings);
  }

  /** Trains a tiny GPT with tuning. The fastest machine computes a sequence a second. */
  VirtualRun train(String text, long seed, int batch, long sequences, Map<String, String> settings)
      throws UnreadableDataException {
    return VirtualRun.of(name, settings(text, seed, batch, sequences, settings));
  }

  /** Those of such a run. */
  Map<String, String> settings(
      String text, long seed, int batch, long sequences, Map<String, String> settings) {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("data.path", ConfigUtil.quoteString(text));
    all.put("seed", Long.toString(seed));
    all.put("device", "cpu");
    all.put("tuning", "on");
    all.put("model.gpt.layers", "1");
    all.put("model.gpt.width", Integer.toString(WIDTH));
    all.put("model.context", Integer.toString(CONTEXT));
    all.put("model.batch", Integer.toString(batch));
    all.put("tokens", Long.toString(sequences * CONTEXT));
    all.put("evaluation.every", "1");
    all.put("evaluation.sample", "0");
    all.put("evaluation.batches", Integer.toString(VALIDATION_SEQUENCES / batch));
    all.put("workers.count", Integer.toString(speeds.size()));
    all.put("workers.speeds", speeds.toString());
    all.put("workers.step-seconds", Integer.toString(batch));
    all.putAll(settings);
    return all;
  }
}
