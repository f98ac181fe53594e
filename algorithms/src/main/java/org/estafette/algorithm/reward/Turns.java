package org.estafette.algorithm.reward;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.model.Completion;

/**
 * All that an engine learns from in a step with rewards.
 *
 * @param learned the turns that need a pass
 * @param stepTokens of all the step's answers, over which the loss is the mean
 */
public record Turns(List<ScoredTurn> learned, int stepTokens) {
  public static Turns of(List<Group> groups, Advantages advantages, Grpo loss) {
    List<ScoredTurn> learned = new ArrayList<>();
    for (Group group : groups) {
      double[] ofAnswers = advantages.of(group);
      for (int i = 0; i < ofAnswers.length; i++) {
        if (ofAnswers[i] != 0 || loss.beta() > 0) {
          Completion answer = group.answers().get(i);
          double[] ofTokens = new double[answer.tokens().length];
          Arrays.fill(ofTokens, ofAnswers[i]);
          learned.add(new ScoredTurn(group.prompt(), answer, ofTokens));
        }
      }
    }
    return new Turns(learned, groups.stream().mapToInt(Group::answerTokens).sum());
  }
}
