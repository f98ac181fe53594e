package org.estafette.training.score;

import java.nio.file.Files;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.setting.ConfigException;

/**
 * A user's Python function with the signature of TRL's rewards.
 *
 * <p>In a run with rewards, a function is called once for all answers of a step and once more for
 * its redraws, or once for each group that comes from another process. Its {@code trainer_state}
 * has {@code global_step}, {@code max_steps}, {@code epoch} and {@code num_train_epochs}; in {@code
 * evaluate}, the step is 0. The first 20 lines that it prints are shown, and later ones go to the
 * log.
 *
 * @param timeout for a number of answers
 */
record RewardFunction(
    RewardProcess.Target target,
    ToolCalls calls,
    RewardProcess process,
    IntFunction<Duration> timeout)
    implements Judge {
  RewardFunction {
    if (!Files.isRegularFile(target.file())) {
      throw PlainCause.attach(
          ConfigException.formatted(
              "there is no file %s (expected one with the function %s)",
              target.file(), target.name()),
          "the file of a reward function is missing");
    }
  }

  @Override
  public void load(Consumer<String> output) {
    process.load(target, output);
  }

  @Override
  public String fingerprint() {
    return process.fingerprint(target);
  }

  @Override
  public boolean hasBeenNegative() {
    return process.hasBeenNegative(target);
  }

  @Override
  public boolean needsExpected() {
    return false;
  }

  @Override
  public void expect(List<Answer> answers, Consumer<String> output) {
    process.begin(
        target,
        () -> answers.stream().map(this::row).toList(),
        timeout.apply(answers.size()),
        output);
  }

  @Override
  public Marked mark(List<Answer> answers, Consumer<String> output) {
    RewardProcess.Reply reply =
        process.call(
            target,
            answers.stream().map(this::row).toList(),
            timeout.apply(answers.size()),
            output);
    return new Marked(answers, reply.marks(), reply.metrics(), reply.extras(), new BitSet(), null);
  }

  private Map<String, Object> row(Answer answer) {
    return Map.ofEntries(
        Map.entry("prompt", answer.question().asked()),
        Map.entry("completion", answer.written().content()),
        Map.entry("reasoning", answer.written().reasoning()),
        Map.entry("calls", calls.madeIn(answer)),
        Map.entry("ids", answer.tokens()),
        Map.entry("expected", answer.expected().result()),
        Map.entry("columns", Objects.requireNonNull(PythonValues.of(answer.question().columns()))));
  }
}
