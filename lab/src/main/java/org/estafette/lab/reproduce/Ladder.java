package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.reproduce.LinkCase.Line;
import org.estafette.lab.reproduce.TimeAlone.End;

/**
 * Compares the default with Streaming DiLoCo on four machines and 100 Mbit/s, by the size of the
 * model, with 20 tokens for each parameter. It reports losses and not speedups, because the lone
 * machine's loss hardly falls at the top before the text would repeat.
 */
final class Ladder {

  private static final PublishedMethod RIVAL = PublishedMethod.STREAMING_DILOCO;

  /** The default may take this many times as long as the rival, whose server's line is free. */
  private static final double EQUAL_TIME = 1.05;

  private record Pair(
      LinkCase links, long seed, Map<String, String> tuned, Future<End> ours, Future<End> theirs) {

    List<Object> row() {
      End our = VirtualRun.await(ours);
      End their = VirtualRun.await(theirs);
      double least = links.work().steps() * links.work().stepSeconds();
      return List.of(
          links.work().toString(),
          seed,
          our.loss(),
          our.seconds() / least,
          their.loss(),
          their.seconds() / least,
          RIVAL.describe(links, tuned));
    }

    Claim claim() {
      End our = VirtualRun.await(ours);
      End their = VirtualRun.await(theirs);
      return Claim.goal(
          links.work() + ", seed " + seed + ": a lower loss than the rival's in about its time",
          text(
              "%.3f against %.3f, in %.2f of its time",
              our.loss(), their.loss(), our.seconds() / their.seconds()),
          our.loss() < their.loss() && our.seconds() <= EQUAL_TIME * their.seconds());
    }
  }

  private Ladder() {}

  static Experiment on(String text) {
    return new LinkExperiment(
        "ladder",
        "The default stays ahead of Streaming DiLoCo as the model and the run grow.",
        text,
        null,
        Ladder::measure);
  }

  private static ExperimentResult measure(LinkRuns runs, Effort effort, Progress progress) {
    List<Integer> widths = effort.quick() ? List.of(16, 32) : List.of(64, 128, 240);
    List<Pair> pairs = new ArrayList<>();
    Map<String, String> tuned = new HashMap<>();
    for (int i = 0; i < widths.size(); i++) {
      Workload work = Workload.computeOptimal(LinkCase.FOUR, widths.get(i), 8 << i);
      LinkCase links = new LinkCase(LinkCase.FOUR, Line.OFFICE, work);
      // A search at the top would take hours, so the rival keeps the rate of the size before.
      if (i == 0) {
        tuned = RIVAL.tune(links, runs, LoneMachine.untuned(runs, work));
      } else if (i == 1) {
        tuned = RIVAL.withBestRate(tuned, links, runs);
      }
      // A run of the largest model takes eighty times as long as one of the smallest.
      for (long seed : i == 0 ? runs.seeds() : runs.seeds(1)) {
        Future<End> ours = runs.start(links, Map.of(), seed);
        pairs.add(new Pair(links, seed, tuned, ours, runs.start(links, tuned, seed)));
      }
    }
    Table table =
        new Table(
            "ladder",
            "The validation loss, and the time as a multiple of the least possible",
            List.of(
                "model", "seed", "loss", "time", "the rival's loss", "its time", "its settings"),
            pairs.stream().map(Pair::row).toList());
    return new ExperimentResult(
        pairs.stream().map(Pair::claim).toList(), List.of(table), List.of());
  }
}
