package org.estafette.training.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.device.Cancellation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Problems, rewards and diagnoses, with a sampler that writes what a test tells it to. */
final class RunRewardsTest extends RewardRuns {

  @Test
  void eachRecordShouldReachTheFunctionOnceEvenWithTheSamePrompt() throws IOException {
    Run run = new Run(BARE, "my.py:ids");
    assertThat(IntStream.range(0, 20).map(_ -> (int) run.marks("a")[0]).toArray())
        .containsExactlyInAnyOrder(IntStream.range(0, 20).toArray());
    assertThat(run.tokenizer.decode(drawn.getFirst().prompt())).isEqualTo("Tom has");
    assertThat(drawn).extracting(Sampler.Draw::seed).doesNotHaveDuplicates();
    assertThat(told).contains("call 20", "all answers to a problem get the same reward");
  }

  @Test
  void theExpectedAnswerShouldBeFoundInAnyShape() throws IOException {
    String asked =
        "[{'role': 'user', 'content': 'a'}, {'role': 'assistant', 'content': 'b'}, {'role': 'user',"
            + " 'content': '%d'}";
    for (String record :
        List.of(
            "{'prompt': " + asked + "], 'solution': 'b', 'answer': {'k': 1}}",
            "{'messages': " + asked + "], 'ground_truth': {'k': 1}}",
            "{'messages': " + asked + ", {'role': 'assistant', 'content': '{\\'k\\': 1}'}]}")) {
      assertThat(new Run(record.replace('\'', '"'), "exact").marks("b", "{\"k\": 1}"))
          .as(record)
          .containsExactly(0, 1, 0, 1);
    }
  }

  @Test
  void rewardsShouldBeSummedWithTheirWeights() throws IOException {
    Run run = new Run(SUM, "exact,my.py:number", "rewards.weights", "[2, 0.5]");
    Rollouts.Step step = run.step("7", "none", "-inf", "oops,");
    assertThat(step.groups().getFirst().rewards()).containsExactly(5.5, 0, -1, Double.NaN);
    assertThat(step.figures())
        .containsAllEntriesOf(
            Map.of("reward", 0.875, "reward/exact", 0.25, "reward_failed", 0.25, "cut_off", 0.25));
    assertThat(told).contains("ValueError", "1 of 4 answers");
    assertThat(run.rewards.latest().getFirst().answer()).isEqualTo("7");
  }

  @Test
  void asynchronousFunctionsShouldWaitTogetherAndBeCalledOnce() throws IOException {
    Run run = new Run(BARE, "my.py:meet,my.py:other");
    assertThat(run.marks("a")).containsOnly(2 + 2);
    assertThat(run.marks("a")).containsOnly(4 + 4);
  }

  @Test
  void aFailureShouldCostAtMostItsStep() throws IOException {
    Run run = new Run(BARE, "my.py:moody", "rewards.timeout", "1s");
    for (String mood : List.of("hang", "text", "few")) {
      assertThat(run.step(mood).figures()).containsEntry("reward_failed", 1.0);
      assertThat(run.marks("die")).containsExactly(1, 2, 3, 4);
    }
    assertThat(told).contains("did not return within 1.0 s");
  }

  @Test
  void aFunctionThatAlwaysFailsShouldEndTheRun() throws IOException {
    Run run = new Run(BARE, "my.py:number");
    assertThatThrownBy(() -> run.diagnosis("a"))
        .hasMessageContainingAll("Traceback", "ValueError", "--resume");
  }

  @Tag("nightly")
  @Test
  void aPatternThatBacktracksShouldCostOnlyItsAnswer() throws IOException {
    assertThat(new Run(BARE, "regex:(?:.*a){20}b|c").marks("a".repeat(60), "c", "d", "d"))
        .containsExactly(Double.NaN, 1, 0, 0);
  }

  @Test
  void aRewardThatCannotWorkShouldBeRefused() {
    assertThatThrownBy(() -> new Run(SUM.replace("Tom has %d.", ""), "exact"))
        .hasMessageContaining("\"question\" is empty");
    assertThatThrownBy(() -> new Run(BARE, "exact")).hasMessageContaining("--fields completion=");
    assertThatThrownBy(() -> new Run(BARE, "my.py:typo")).hasMessageContaining("ids, number");
    assertThatThrownBy(() -> new Run(BARE, "my.py:ids", "rewards.functions", "[]"))
        .hasMessageContaining("add --reward my.py:ids");
  }

  @Test
  void theLimitOfAnAnswerShouldFollowTheRewardAndTheContext() throws IOException {
    assertThat(new Run(SUM, "exact").rewards.size().answerTokens()).isLessThan(8);
    assertThat(new Run(SUM, "number").rewards.size().answerTokens()).isEqualTo(256);
    assertThat(new Run(SUM, "number", "model.context", "64").rewards.size().tokens()).isEqualTo(64);
    assertThat(told).containsOnlyOnce("leaves less room");
    assertThat(new Run(SUM, "exact", "evaluation.answer-tokens", "1").rewards.size().answerTokens())
        .isOne();
    assertThat(told).containsOnlyOnce("no expected answer ends within");
  }

  @Test
  void anAnswerThatReasonsShouldGoOnAndPassTheCoordinatorsCheck() throws Exception {
    Run run = new Run(SUM, "exact");
    String reasoned = "<think>Three and four.</think>7";
    List<String> texts = List.of(reasoned, "7", "I would say that it is 7", "[THINK]Hm.[/THINK]8");
    List<Integer> batches = new ArrayList<>();
    int usual = run.rewards.size().answerTokens();
    Sampler model =
        (draws, _, _, listener) -> {
          boolean first = batches.isEmpty();
          batches.add(draws.size());
          for (int i = 0; i < draws.size(); i++) {
            int[] next =
                IntStream.of(run.written(texts.get(first ? i : 3 * i), STOP).tokens())
                    .skip(first ? 0 : usual)
                    .limit(draws.get(i).most())
                    .toArray();
            listener.finished(
                i, new Completion(next, new float[next.length], next[next.length - 1] == STOP));
          }
        };
    Rollouts.Step step = run.rewards.rollouts(0).collect(model, new StepSamples(0, 0, 1));
    assertThat(batches).containsExactly(4, 2);
    assertThat(step.groups().getFirst().rewards()).containsExactly(1, 1, 0, 0);
    assertThat(step.figures()).containsEntry("cut_off", 0.25);
    assertThat(new Desk(run, false).ask(run.group(0, reasoned))).startsWith("0 [1.0");
    assertThat(new Desk(run, false).ask(run.group(0, texts.get(2)))).startsWith("rejected");
  }

  @Test
  void aStuckGroupShouldLearnFromARedrawThatIsCheckedButNotShownAsItsReward() throws Exception {
    Run node = new Run(JOINED, SUM, "exact", "rewards.method", "redraw");
    List<SampledGroup> sent = new ArrayList<>();
    var _ = node.rewards.connect(0, sent::add);
    int[] wrong = node.written("8", STOP).tokens();
    int[] right = node.written("7", STOP).tokens();
    int differs = Arrays.mismatch(wrong, right);
    Sampler model =
        (draws, _, _, listener) -> {
          for (int i = 0; i < draws.size(); i++) {
            int avoided = draws.get(i).avoided();
            int[] tokens =
                avoided == Sampler.Draw.NONE
                    ? wrong
                    : avoided == wrong[differs]
                        ? new int[] {right[differs], STOP}
                        : new int[] {wrong[differs], wrong[differs], STOP};
            float[] logs = new float[tokens.length];
            Arrays.fill(logs, -0.25f);
            listener.finished(i, new Completion(tokens, logs, true));
          }
        };
    Rollouts.Step step = node.rewards.rollouts(0).collect(model, new StepSamples(0, 0, 1));
    assertThat(step.groups().getFirst().rewards()).startsWith(1).endsWith(0);
    assertThat(step.groups().getFirst().answers().getFirst().tokens()).isEqualTo(right);

    Run run = new Run(SUM, "exact");
    Desk desk = new Desk(run, false);
    for (SampledGroup group : sent) {
      assertThat(desk.ask(group.claiming(List.of()))).doesNotContain("rejected");
    }
    Map<String, Double> shown = Map.of("reward", 0.0, "redrawn", 1.0, "entropy", 0.25);
    assertThat(step.figures()).containsAllEntriesOf(shown);
    assertThat(run.rewards.recentFigures()).containsAllEntriesOf(shown);
  }

  @Test
  void jsonShouldExpectAListAsAnArrayUnlessItsTextsAreJson() throws IOException {
    String list = SUM.replace("7", "[4, 5, 5]");
    assertThat(new Run(list, "json").marks("[4,5,5]", "4")).containsExactly(1, 0, 1, 0);
    assertThat(new Run(list, "exact").marks("[4, 5, 5]", "5")).containsExactly(0, 1, 0, 1);
    assertThat(new Run(SUM.replace("7", "[\"[1]\", \"{}\"]"), "json").marks("[1]", "{}"))
        .containsOnly(1);
  }

  @Test
  void failuresShouldNotRaiseTheShareOfRightAnswers() throws IOException {
    assertThat(new Run(BARE, "my.py:number").diagnosis("1", "a", "b", "c"))
        .contains("25 % of the first 32", "have it return 0")
        .doesNotContain("right already");
  }

  @Test
  void itShouldSayWhyNothingIsLearned() throws IOException {
    assertThat(new Run(SUM, "exact").diagnosis("7", "8"))
        .contains("50 % of the first 32")
        .doesNotContain("caution");
    assertThat(new Run(SUM, "exact").diagnosis("It is 7.", "8"))
        .containsOnlyOnce("no answer has got")
        .contains("\"It is 7.\"", "expected  \"7\"", "--reward number")
        .doesNotContain("print its arguments");
    assertThat(new Run(BARE, "my.py:number").diagnosis("0", "0.0"))
        .contains("check that my.py:number rewards a right answer");
    assertThat(new Run(SUM, "exact").diagnosis("7"))
        .contains("right already")
        .doesNotContain("collapsed");
    assertThat(new Run(SUM, "exact").diagnosis("8")).contains("collapsed");
    assertThat(new Run(SUM, "number").diagnosis("7", "a,", "b,", "c,"))
        .contains("cut off: 24 of the last 32");
  }

  @Test
  void itShouldTellAModelThatIsStuckFromOneThatStillTries() throws IOException {
    Run run = new Run(SUM, "exact");
    for (String second : List.of("9", "8")) {
      assertThat(told).doesNotContain("stopped exploring");
      run.step("7", "8");
      for (int i = 0; i < 30; i++) {
        run.step("7");
        run.step("8", second);
      }
    }
    assertThat(told).containsOnlyOnce("the last 48 problems taught nothing, and for 24 of them");
  }

  @Test
  void aFailureShouldLeaveTheOtherGroupsWhole() throws IOException {
    Run run = new Run(BARE, "my.py:share", "model.batch", "2");
    Rollouts.Step step = run.step("a", "4", "4", "4", "4", "8", "4", "8");
    assertThat(step.groups().getLast().rewards()).containsExactly(1, 2, 1, 2);
  }

  @Test
  void theAnswersToAProblemShouldNotDependOnHowStepsAreDivided() throws Exception {
    Run run = new Run(SUM, "exact", "model.batch", "3");
    Rollouts rollouts = run.rewards.rollouts(0);
    List<List<String>> draws = new ArrayList<>();
    for (int size : List.of(3, 2, 1)) {
      drawn.clear();
      for (int first = 0; first < 6; first += size) {
        Rollouts.Step step = rollouts.collect(run.sampler("7"), new StepSamples(0, first, size));
        assertThat(step.groups()).hasSize(size);
      }
      draws.add(drawn.stream().map(d -> d.seed() + Arrays.toString(d.prompt())).toList());
    }
    assertThat(draws.getFirst()).hasSize(6 * 4).doesNotHaveDuplicates();
    assertThat(draws).containsOnly(draws.getFirst());
  }

  @Test
  void aNodeShouldSampleOneStepAheadAndRepeatWhatWasLost() throws Exception {
    Run node = new Run(JOINED, BARE, "my.py:ids", "rewards.functions", "[]");
    BlockingQueue<SampledGroup> sent = new LinkedBlockingQueue<>();
    var graded = node.rewards.connect(0, sent::add);
    Rollouts rollouts = node.rewards.rollouts(0);
    rollouts.beginRound(3);
    var first =
        CompletableFuture.supplyAsync(
            () -> rollouts.collect(node.sampler("a"), new StepSamples(0, 0, 1)));
    assertThat(List.of(sent.take(), sent.take(), sent.take()))
        .extracting(SampledGroup::step)
        .containsExactly(0L, 1L, 0L);
    graded.accept(1L, Collections.nCopies(4, 6.0));
    graded.accept(0L, Collections.nCopies(4, 5.0));
    assertThat(first.get().figures()).containsEntry("reward", 5.0);
    assertThat(rollouts.collect(node.sampler("a"), new StepSamples(0, 1, 1)).figures())
        .containsEntry("reward", 6.0);
    assertThatThrownBy(() ->
            Cancellation.run(
                () -> true, () -> rollouts.collect(node.sampler("a"), new StepSamples(0, 2, 1))))
        .isInstanceOf(CancellationException.class);
    assertThat(drawn).hasSize(3 * 4);
  }

  @Test
  void theWaitAtTheEndOfARoundShouldCountAsIdleOnlyAsFarAsSamplingCouldFillIt() throws Exception {
    Run node = new Run(JOINED, BARE, "my.py:ids", "rewards.functions", "[]");
    BlockingQueue<SampledGroup> sent = new LinkedBlockingQueue<>();
    var graded = node.rewards.connect(0, sent::add);
    Rollouts rollouts = node.rewards.rollouts(0);
    rollouts.beginRound(1);
    var step =
        CompletableFuture.supplyAsync(
            () -> rollouts.collect(node.sampler("a"), new StepSamples(0, 0, 1)));
    assertThat(sent.take()).isEqualTo(sent.take());
    long untilRepeated = node.rewards.idleNanos(0);
    graded.accept(0L, Collections.nCopies(4, 5.0));
    assertThat(step.get().figures()).containsEntry("reward", 5.0);
    assertThat(node.rewards.idleNanos(0)).isPositive().isEqualTo(untilRepeated);
    rollouts.beginRound(2);
    assertThat(node.rewards.idleNanos(0)).isZero();
  }

  @Test
  void theCoordinatorShouldCheckTheBuiltInRewardsOfANode() throws Exception {
    Run node = new Run(JOINED, SUM, "exact");
    List<SampledGroup> sent = new ArrayList<>();
    var _ = node.rewards.connect(0, sent::add);
    assertThat(node.marks("7", "8")).containsExactly(1, 0, 1, 0);
    Run run = new Run(SUM, "exact");
    Desk desk = new Desk(run, false);
    sent.forEach(desk.queue::offer);
    assertThat(desk.ask(run.group(1, "8").claiming(List.of(0.0, 0.5, 0.0, 0.0))))
        .contains("rejected", "reward 0.5", "expected 0.0");
    assertThat(run.rewards.recentFigures()).containsEntry("reward", 0.5);
  }

  @Test
  void aGroupShouldBeJudgedOnceHoweverItArrives() throws Exception {
    Run run = new Run(BARE, "my.py:ids");
    Desk desk = new Desk(run, false);
    SampledGroup group = run.group(7, "a");
    desk.queue.offer(group.with(3, group.answers().subList(3, 4)));
    assertThat(desk.ask(group.with(0, group.answers().subList(0, 3))))
        .startsWith("7 [")
        .doesNotContain("NaN")
        .isEqualTo(desk.ask(group));
    assertThat(group.with(0, Collections.nCopies(5, Collections.nCopies(20_000, 1))).pieces())
        .extracting(SampledGroup::first)
        .containsExactly(0, 2, 4);
  }

  @Test
  void invalidAnswersShouldBeRejected() throws Exception {
    Run run = new Run(SUM, "exact");
    SampledGroup good = run.group(0, "7");
    List<SampledGroup> bad =
        new ArrayList<>(
            List.of(
                good.with(1, good.answers()),
                good.with(-1, good.answers()),
                good.claiming(List.of(1.0)),
                new SampledGroup(0, 0, 20, 0, good.answers(), List.of(), 0.0, false)));
    Stream.of(
            List.of(512, STOP),
            List.of(-1, STOP),
            List.of(STOP, 9),
            List.of(9),
            List.<Integer>of(),
            Collections.nCopies(99, 9))
        .forEach(tokens -> bad.add(good.with(0, Collections.nCopies(4, tokens))));
    for (SampledGroup group : bad) {
      assertThat(new Desk(run, false).ask(group)).contains("rejected", "expected");
    }
    assertThat(run.rewards.recentFigures()).isEmpty();
  }

  @Test
  void onlyTheRunsOwnWorkersShouldEndItWithFailures() throws Exception {
    Run run = new Run(BARE, "my.py:number");
    Desk node = new Desk(run, false);
    assertThat(node.ask(run.group(0, "a"))).contains("NaN");
    assertThat(node.ask(run.group(1, "a"))).contains("rejected", "keeps failing");
    assertThat(node.next()).contains("NaN");
    Desk child = new Desk(run, true);
    assertThat(child.ask(run.group(0, "a"))).contains("NaN");
    assertThat(child.ask(run.group(1, "a"))).contains("failed: ", "Traceback");
  }

  @Test
  void aFloodShouldBeDroppedWhileOthersAreServed() throws Exception {
    Run run = new Run(BARE, "my.py:number");
    Desk flood = new Desk(run, false);
    synchronized (process) { // No call ends meanwhile.
      IntStream.range(0, 100).forEach(id -> flood.queue.offer(run.group(id, "1")));
    }
    assertThat(new Desk(run, false).ask(run.group(0, "2"))).contains("2.0");
    List<String> said = new ArrayList<>(List.of(flood.next(), flood.next()));
    while (!said.getLast().startsWith("100 ")) {
      said.add(flood.ask(run.group(100, "1")));
    }
    assertThat(said).hasSizeLessThanOrEqualTo(6);
  }
}
