package org.estafette.lab.experiment.compression;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;

/** Workers that exchange one fragment of the model after the other while they train. */
final class StreamedRun {
  private static final int FRAGMENTS = 4;

  /** Size of the blocks that are assigned to fragments round-robin. */
  private static final int BLOCK = 16;

  private final NetworkRuns runs;
  private final StreamingFragments fragments;
  private final List<Float32Vector> workers = new ArrayList<>();
  private final List<List<Sender>> senders = new ArrayList<>();
  private final FlatVector[] means = new FlatVector[FRAGMENTS];

  /**
   * @param delay steps for which a fragment is in flight
   * @param alpha fraction of its own fragment that a worker keeps
   * @param sender creates the sender of a fragment, given its length
   */
  StreamedRun(
      NetworkRuns runs, OuterRule rule, int delay, double alpha, IntFunction<Sender> sender) {
    this.runs = runs;
    Float32Vector start = runs.task().start();
    List<FlatVector> global = new ArrayList<>();
    for (int f = 0; f < FRAGMENTS; f++) {
      global.add(cut(start, f));
      means[f] = cut(start, f);
    }
    this.fragments = new StreamingFragments(global, rule, NetworkRuns.LOCAL_STEPS, delay, alpha);
    for (int k = 0; k < NetworkRuns.WORKERS; k++) {
      workers.add(runs.task().start());
      senders.add(global.stream().map(g -> sender.apply((int) g.length())).toList());
    }
  }

  /** The excess loss of the merged model at the end. */
  double loss() {
    List<DeviceTrainer> trainers = runs.workers();
    int trained = 0;
    for (int step = 1; step <= NetworkRuns.STEPS; step++) {
      int launching = fragments.launching(step);
      int merging = fragments.merging(step);
      if (launching < 0 && merging < 0) {
        continue;
      }
      for (int k = 0; k < workers.size(); k++) {
        train(trainers.get(k), k, trained, step - trained);
      }
      trained = step;
      if (launching >= 0) {
        launch(launching, step);
      }
      if (merging >= 0) {
        merge(merging);
      }
    }
    trainers.forEach(DeviceTrainer::close);
    Float32Vector merged = runs.task().start();
    for (int f = 0; f < FRAGMENTS; f++) {
      paste(fragments.global(f), f, merged);
    }
    return runs.task().excess(merged);
  }

  private void train(DeviceTrainer trainer, int k, int from, int steps) {
    Float32Vector x = workers.get(k);
    trainer.load(x);
    trainer.train(new TrainOrder(steps, k, from, from, 1), () -> false);
    Float32Vector moved = Float32Vector.allocate(x.length());
    trainer.pseudoGradient(moved);
    x.axpy(-1, moved);
  }

  private void launch(int f, int step) {
    means[f].fill(0);
    for (int k = 0; k < workers.size(); k++) {
      FlatVector push = cut(workers.get(k), f);
      fragments.pseudoGradient(f, cut(workers.get(k), f), push);
      senders.get(k).get(f).send(push, step);
      means[f].axpy(1.0 / workers.size(), push);
    }
  }

  private void merge(int f) {
    fragments.apply(f, means[f]);
    for (Float32Vector worker : workers) {
      FlatVector own = cut(worker, f);
      fragments.merge(f, own);
      paste(own, f, worker);
    }
  }

  private static FlatVector cut(Float32Vector x, int f) {
    long blocks = x.length() / BLOCK;
    Float32Vector part = Float32Vector.allocate(BLOCK * ((blocks - f + FRAGMENTS - 1) / FRAGMENTS));
    for (long i = 0; i < part.length(); i++) {
      part.set(i, x.get(place(i, f)));
    }
    return part;
  }

  private static void paste(FlatVector part, int f, Float32Vector x) {
    for (long i = 0; i < part.length(); i++) {
      x.set(place(i, f), part.get(i));
    }
  }

  private static long place(long i, int f) {
    return (i / BLOCK * FRAGMENTS + f) * BLOCK + i % BLOCK;
  }
}
