package org.estafette.algorithm.reward;

import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.algorithm.train.StepSource;

/**
 * Steps on a model's own answers, for either engine.
 *
 * <p>An engine gets only tokens with their advantages, so it knows no groups, and a new method is
 * written once. Without a KL term, a step in which all groups have equal rewards takes no optimizer
 * step, but counts as done.
 */
public record RewardSteps(Rollouts rollouts, Sampler model, Advantages advantages, Grpo loss)
    implements StepSource<Turns> {
  @Override
  public void beginRound(long end) {
    rollouts.beginRound(end);
  }

  @Override
  public StepSource.Step<Turns> next(StepSamples samples) {
    Rollouts.Step collected = rollouts.collect(model, samples);
    int terms =
        collected.groups().stream()
            .filter(group -> loss.beta() > 0 || group.rewardsDiffer())
            .mapToInt(Group::answerTokens)
            .sum();
    return new StepSource.Step<>(
        Turns.of(collected.groups(), advantages, loss),
        collected.tokens(),
        terms,
        collected.figures());
  }
}
