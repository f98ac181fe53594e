package org.estafette.training.reward;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.SettledData;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.score.RewardProcess;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs with reward functions in Python, and the processes that they start. */
abstract class RewardRuns {
  static final DataUse JOINED = new DataUse.Joined((_, _) -> InputStream.nullInputStream());
  static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  static final String SUM = "{\"question\": \"Tom has %d.\", \"answer\": 7}";
  static final String BARE = "{\"prompt\": \"Tom has\", \"id\": %d, \"label\": false}";
  static final String FUNCTIONS =
      """
      import asyncio, os, time
      seen = []
      async def ids(prompts, id, trainer_state, **kwargs):
          assert prompts[0] == "Tom has" and trainer_state.global_step == len(seen)
          seen.append(id)
          print("call", len(seen), end="")
          return id
      def number(completions, **kwargs):
          return [None if c == "none" else float(c) for c in completions]
      def share(completions, **kwargs):
          return [float(c) / len(completions) for c in completions]
      async def meet(completions, **kwargs):
          seen.append(1)
          while len(seen) % 2:
              await asyncio.sleep(0.01)
          return [len(seen)] * len(completions)
      other = meet
      def moody(completions, **kwargs):
          if completions[0] == "hang":
              time.sleep(600)
          if completions[0] == "die" and not os.path.exists(__file__ + ".died"):
              open(__file__ + ".died", "w").close()
              os._exit(9)
          return {"text": "1111", "few": [1]}.get(completions[0], [1, 2, 3, 4])
      """;

  static final int STOP = 2;

  @TempDir Path dir;
  final RewardProcess process = new RewardProcess();
  final StringBuilder told = new StringBuilder();
  final List<Sampler.Draw> drawn = new ArrayList<>();

  final class Run {
    final Tokenizer tokenizer;
    final RunRewards rewards;
    final int batch;
    long step;

    /** Has 20 problems, and one group of four answers in a step. */
    Run(String record, String scores, String... more) throws IOException {
      this(DataUse.NEW, record, scores, more);
    }

    Run(DataUse use, String record, String scores, String... more) throws IOException {
      Path code = Files.writeString(dir.resolve("my.py"), FUNCTIONS);
      Path data =
          Files.write(
              dir.resolve("a.jsonl"), IntStream.range(0, 20).mapToObj(record::formatted).toList());
      Path heldOut = Files.writeString(dir.resolve("b.jsonl"), record.formatted(20));
      Map<String, String> keys =
          new HashMap<>(
              Map.of(
                  "model.init",
                  MODEL,
                  "data.tokenizer",
                  MODEL,
                  "data.path",
                  data.toString(),
                  "data.validation",
                  heldOut.toString(),
                  "model.context",
                  "512",
                  "model.batch",
                  "1",
                  "workers.count",
                  "1",
                  "rewards.group",
                  "4"));
      keys.put(
          "rewards.scores", Json.line(scores.replace("my.py", code.toString()).split(",", -1)));
      keys.put("rewards.method", "grpo"); // Most tests script one group for each step.
      for (int i = 0; i < more.length; i += 2) {
        keys.put(more[i], more[i + 1]);
      }
      RunConfig config = ConfigReader.read(null, keys);
      Dataset dataset = Datasets.open(config, ReadProgress.NONE, _ -> {});
      tokenizer = dataset.tokenizer();
      batch = config.model().stepBatch();
      rewards =
          new RunRewards(
              Planner.plan(config, Facts.NONE),
              new SettledData(config, dataset),
              use,
              process,
              notice -> told.append(notice).append('\n'));
    }

    /** The texts are repeated to fill the group; one that ends with a comma is cut off. */
    Rollouts.Step step(String... texts) {
      return rewards.rollouts(0).collect(sampler(texts), new StepSamples(0, step++ * batch, batch));
    }

    SampledGroup group(long id, String text) {
      List<Integer> tokens = IntStream.of(written(text, STOP).tokens()).boxed().toList();
      return new SampledGroup(id, 0, 0, 0, Collections.nCopies(4, tokens), List.of(), 0.0, false);
    }

    Sampler sampler(String... texts) {
      return (draws, _, stops, listener) -> {
        drawn.addAll(draws);
        for (int i = 0; i < draws.size(); i++) {
          listener.finished(i, written(texts[i % texts.length], stops.iterator().next()));
        }
      };
    }

    Completion written(String text, int stop) {
      boolean ended = !text.endsWith(",");
      int[] tokens =
          IntStream.concat(
                  IntStream.of(tokenizer.encode(text)),
                  ended ? IntStream.of(stop) : IntStream.empty())
              .toArray();
      return new Completion(tokens, new float[tokens.length], ended);
    }

    double[] marks(String... texts) {
      return step(texts).groups().getFirst().rewards();
    }

    String diagnosis(String... texts) {
      told.setLength(0);
      IntStream.range(0, 9).forEach(_ -> step(texts));
      return told.toString();
    }
  }

  /** The coordinator's end for one worker, with all that it has said. */
  static final class Desk implements GradingQueue.Listener {
    final BlockingQueue<String> said = new LinkedBlockingQueue<>();
    final GradingQueue queue;

    Desk(Run run, boolean own) {
      queue = run.rewards.queue(512, own, this);
    }

    String ask(SampledGroup group) throws InterruptedException {
      queue.offer(group);
      return next();
    }

    String next() throws InterruptedException {
      return String.valueOf(said.poll(30, TimeUnit.SECONDS));
    }

    @Override
    public void graded(long id, List<Double> rewards) {
      said.add(id + " " + rewards);
    }

    @Override
    public void rejected(String why) {
      said.add("rejected: " + why);
    }

    @Override
    public void failed(RuntimeException cause) {
      said.add("failed: " + cause.getMessage());
    }
  }

  @AfterEach
  void endProcess() {
    process.close();
  }
}
