package org.estafette.training.score;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 */
final class RewardFunction implements Judge {
  private final RewardProcess.Target target;
  private final ToolCalls calls;
  private final RewardProcess process;
  private final IntFunction<Duration> timeout;

  /**
   * @param given as in "rewards.py:name"
   * @param columns the names of those that the data has
   * @param timeout for a number of answers
   */
  RewardFunction(
      String given,
      ToolCalls calls,
      Set<String> columns,
      RewardProcess process,
      IntFunction<Duration> timeout) {
    int colon = given.lastIndexOf(':');
    Path file = Path.of(given.substring(0, colon));
    String function = given.substring(colon + 1);
    this.target = new RewardProcess.Target(file, function, columns);
    this.calls = calls;
    this.process = process;
    this.timeout = timeout;
    if (!Files.isRegularFile(file)) {
      throw PlainCause.attach(
          new ConfigException(
              "there is no file " + file + " (expected one with the function " + function + ")"),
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
    return Map.of(
        "prompt",
        answer.question().asked(),
        "completion",
        answer.written().content(),
        "reasoning",
        answer.written().reasoning(),
        "calls",
        calls.madeIn(answer),
        "ids",
        answer.tokens(),
        "expected",
        answer.expected().result(),
        "columns",
        Objects.requireNonNull(PythonValues.of(answer.question().columns())));
  }
}
