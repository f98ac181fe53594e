package org.estafette.lab.reproduce;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/**
 * The runs of {@link RewardSpeedup}: of one machine with several batches and rates, and of a row.
 *
 * <p>A step's costs are fitted to single timings of SmolLM2-135M, sampling and training on two
 * cores of a Zen 3 beside jobs of lower priority: 2.1, 2.8, 5.2 and 9.5 s for 1, 2, 4 and 8 groups
 * of 8 answers with 16 tokens, and 12 and 21 s for 2 and 4 groups with 64.
 */
final class RewardTrials {
  /** The problems in a step, as multiples of the default, and the factors on the rate for each. */
  private static final double[][] SEARCHED = {
    {0.25, 0.7}, {0.5, 0.7}, {0.5, 1}, {1, 0.7}, {1, 1.4}, {2, 1}, {2, 1.4}
  };

  /** The search has seeds of its own, or the luckiest setting would keep its luck. */
  private static final long SEARCH_SEEDS = 1_000_000;

  /** Each position of the answers takes a pass over the weights, however many answers there are. */
  private static final double PASS_SECONDS = 0.045;

  /** To sample a token beside others, and to train on it. */
  private static final double TOKEN_SECONDS = 0.0085;

  /** Answers differ in length, and equal groups need no backward pass. */
  private static final String JITTER = "0.25";

  /** Scaled pushes, unlike NaN, have to be told from honest ones. */
  private static final String GARBAGE =
      "faults.list = [{ kind = poison, who = worker-1, venom = scale, at = 0, seconds = 1e6 }]\n";

  /** What one optimizer is given: the problems in a step, and its peak learning rate. */
  record Choice(int batch, double rate) {}

  private final FineTunes<TimeToScore> runs;
  private final Path folder;
  private final long firstSeed;
  private final int seeds;
  private final FineTunePlan usual;
  private final SequencedMap<Choice, RewardRuns> searched = new LinkedHashMap<>();

  /**
   * @param folder for the plan of faults
   */
  RewardTrials(FineTunes<TimeToScore> runs, Path folder, long firstSeed, int seeds) {
    this.runs = runs;
    this.folder = folder;
    this.firstSeed = firstSeed;
    this.seeds = seeds;
    this.usual = runs.alone(firstSeed);
  }

  Choice defaults() {
    return new Choice(usual.config().model().stepBatch(), usual.config().inner().rate());
  }

  /** Tries the choices among which {@link #best} then chooses, with half as many seeds. */
  SequencedMap<Choice, RewardRuns> search() {
    List<Choice> choices = new ArrayList<>(List.of(defaults()));
    for (double[] factors : SEARCHED) {
      choices.add(
          new Choice(
              (int) Math.ceil(factors[0] * defaults().batch()), factors[1] * defaults().rate()));
    }
    for (Choice choice : choices) {
      searched.put(choice, alone(choice, firstSeed + SEARCH_SEEDS, Math.ceilDiv(seeds, 2)));
    }
    return searched;
  }

  /** The quickest choice for one optimizer whose steps so many machines share at no cost. */
  Choice best(double machines) {
    return searched.entrySet().stream()
        .min(Comparator.comparingDouble(e -> e.getValue().seconds() * shared(e.getKey(), machines)))
        .map(Map.Entry::getKey)
        .orElseGet(this::defaults);
  }

  /** The seconds of that optimizer. */
  double bound(double machines) {
    Choice choice = best(machines);
    return alone(choice).seconds() * shared(choice, machines);
  }

  /** The part of a step's time that remains if machines share it. A group is not divided. */
  private double shared(Choice choice, double machines) {
    return stepSeconds(Math.max(1, choice.batch() / machines)) / stepSeconds(choice.batch());
  }

  /** Of the first machine, which stands for SmolLM2-135M on two cores (docs/results.md). */
  private double stepSeconds(double problems) {
    RunConfig config = usual.config();
    return config.output().evaluation().answerTokens()
        * (PASS_SECONDS + TOKEN_SECONDS * problems * config.rewards().group());
  }

  RewardRuns alone(Choice choice) {
    return alone(choice, firstSeed, seeds);
  }

  private RewardRuns alone(Choice choice, long from, int count) {
    return all(
        Texts.format("one machine, --batch %d --lr %.2g", choice.batch(), choice.rate()),
        from,
        count,
        seed -> {
          FineTunePlan plan =
              choice.equals(defaults())
                  ? runs.alone(seed)
                  : runs.alone(
                      seed,
                      "--set=model.batch=" + choice.batch(),
                      "--set=inner.rate=" + choice.rate());
          return plan.with(
              Map.of("workers.step-seconds", String.valueOf(stepSeconds(choice.batch()))));
        });
  }

  RewardRuns together(MachineRow row) {
    double duration = alone(defaults()).seconds();
    Map<String, String> faults = row == MachineRow.GARBAGE ? garbage() : Map.of();
    return all(
        row.title(),
        firstSeed,
        seeds,
        seed -> {
          FineTunePlan plan = runs.invited(seed);
          double step = stepSeconds(plan.config().model().stepBatch());
          return plan.withDefaults(
                  Map.of("simulation.fixed-share", String.valueOf(stepSeconds(0) / step)))
              .withDefaults(row.together(plan, usual, step, duration))
              .withDefaults(faults);
        });
  }

  private Map<String, String> garbage() {
    try {
      Path plan =
          Files.writeString(Files.createDirectories(folder).resolve("garbage.conf"), GARBAGE);
      return Map.of("faults.enabled", "true", "faults.plan", plan.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RewardRuns all(String name, long from, int count, LongFunction<FineTunePlan> plans) {
    List<CompletableFuture<TimeToScore>> begun =
        LongStream.range(from, from + count)
            .mapToObj(plans)
            .map(plan -> runs.run(name, plan.withDefaults(Map.of("simulation.jitter", JITTER))))
            .toList();
    return new RewardRuns(begun.stream().map(CompletableFuture::join).toList());
  }
}
