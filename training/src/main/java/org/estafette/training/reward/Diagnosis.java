package org.estafette.training.reward;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.estafette.algorithm.reward.Group;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.record.PlainText;
import org.estafette.training.score.Answer;
import org.estafette.training.score.Rewards;

/**
 * Watches the answers that a machine judges, and says once for each cause why they teach nothing.
 */
final class Diagnosis {
  /** The starting share is taken from so many answers, before the model has learned much. */
  private static final int FIRST_ANSWERS = 32;

  /**
   * Groups that are looked at together. A task that can be learned seldom has so many equal ones.
   */
  private static final int WINDOW = 8;

  /** Runs that go on to learn have had half as many equal groups in a row. */
  private static final int STALLED_GROUPS = 48;

  private static final int SHOWN_CHARACTERS = 160;

  private enum Finding {
    START,
    UNJUDGED,
    COLLAPSED,
    CUT_OFF,
    SAME_REWARD,
    EQUAL_GROUPS,
    STALLED
  }

  private record Seen(Answer answer, double reward, boolean failed) {}

  private final List<String> functions;
  private final double full;
  private final boolean limitSuffices;
  private final Consumer<Notice> notices;
  private final Set<Finding> told = EnumSet.noneOf(Finding.class);
  private final Deque<List<Seen>> window = new ArrayDeque<>();
  private long groups;
  private boolean taught;

  // Since the last group whose rewards differed.
  private long equalGroups;
  private long rewardedGroups;
  private long stuckGroups;

  /**
   * @param functions the rewards that are the user's own code
   * @param full the reward of an answer that is right by all scores
   * @param limitSuffices whether an answer that is cut off would have been wrong anyway
   */
  Diagnosis(List<String> functions, double full, boolean limitSuffices, Consumer<Notice> notices) {
    this.functions = functions;
    this.full = full;
    this.limitSuffices = limitSuffices;
    this.notices = notices;
  }

  /**
   * @param answers those of the group, as texts
   * @param failed those for which a reward has failed
   */
  synchronized void add(Group group, List<Answer> answers, BitSet failed) {
    groups++;
    taught |= group.rewardsDiffer();
    window.add(
        IntStream.range(0, answers.size())
            .mapToObj(i -> new Seen(answers.get(i), group.rewards()[i], failed.get(i)))
            .toList());
    if (window.size() > WINDOW) {
      window.removeFirst();
    }
    List<Seen> seen = window.stream().flatMap(List::stream).toList();
    double[] rewards = seen.stream().mapToDouble(Seen::reward).filter(Double::isFinite).toArray();
    long failures = seen.stream().filter(Seen::failed).count();
    if (failed.isEmpty()
        && Arrays.stream(group.rewards()).allMatch(Double::isNaN)
        && told.add(Finding.UNJUDGED)) {
      caution(
          "no reward applies to "
              + VisibleText.of(answers.getFirst().question().place())
              + ": its expected answer does not suit the score, or the function returns no"
              + " finite number; such problems teach nothing");
    }
    if (rewards.length > 0
        && (seen.size() >= FIRST_ANSWERS || groups >= WINDOW)
        && told.add(Finding.START)) {
      notices.accept(Notice.of(Label.REWARD, start(rewards, failures)));
    }
    checkExploration(group, answers);
    if (groups >= WINDOW) {
      List<Answer> all = seen.stream().map(Seen::answer).toList();
      checkAnswers(all);
      if (!taught && rewards.length > 0) {
        checkRewards(all, rewards, failures);
      }
    }
  }

  private String start(double[] judged, long failures) {
    double lowest = Arrays.stream(judged).reduce(0, Math::min);
    double[] rewards = Arrays.copyOf(judged, judged.length + (int) failures);
    Arrays.fill(rewards, judged.length, rewards.length, lowest);
    double mean = Arrays.stream(rewards).sum() / rewards.length;
    return Arrays.stream(rewards).allMatch(reward -> reward == 0 || reward == 1)
        ? Texts.format(
            "%.0f %% of the first %,d sampled answers are right", 100 * mean, rewards.length)
        : Texts.format(
            "the first %,d sampled answers have a mean reward of %.3g", rewards.length, mean);
  }

  private void checkAnswers(List<Answer> all) {
    long cutOff =
        all.stream()
            .filter(answer -> !answer.ended())
            .filter(answer -> !limitSuffices || !answer.written().reasoning().isEmpty())
            .count();
    if (2 * cutOff > all.size() && told.add(Finding.CUT_OFF)) {
      caution(
          "most answers are cut off: %,d of the last %,d, after up to %,d tokens; if they"
              + " need to end, raise --answer-tokens, or ask for a short answer in the"
              + " prompt",
          cutOff,
          all.size(),
          all.stream().mapToInt(answer -> answer.tokens().length).max().orElse(0));
    }
    String first = all.getFirst().written().shown();
    if (all.stream().allMatch(answer -> answer.written().shown().equals(first))
        && (first.isEmpty()
            || !all.stream().allMatch(answer -> answer.expected().shown().equals(first)))
        && told.add(Finding.COLLAPSED)) {
      caution(
          "the model has collapsed to one answer, which it gave to each of the last %s"
              + " problems: %s\n"
              + "check whether the reward favours it; otherwise lower --lr, raise"
              + " --temperature, or set rewards.beta",
          WINDOW, quoted(first));
    }
  }

  /** A model can settle on a rule that is right for only some problems, and never try another. */
  private void checkExploration(Group group, List<Answer> answers) {
    if (!taught || group.rewardsDiffer()) {
      equalGroups = 0;
      rewardedGroups = 0;
      stuckGroups = 0;
      return;
    }
    double reward = group.rewards()[0];
    int[] first = answers.getFirst().tokens();
    equalGroups++;
    if (reward > 0) {
      rewardedGroups++;
    } else if (reward <= 0 && answers.stream().allMatch(a -> Arrays.equals(a.tokens(), first))) {
      stuckGroups++;
    }
    if (equalGroups >= STALLED_GROUPS
        && rewardedGroups > 0
        && 4 * stuckGroups >= equalGroups
        && told.add(Finding.STALLED)) {
      caution(
          "the model has stopped exploring: the last %,d problems taught nothing, and for"
              + " %,d of them it only repeated one wrong answer\n"
              + "if the score stays where it is, check that a right answer earns a reward,"
              + " or fine-tune on examples first; plain GRPO may also need rewards.method ="
              + " redraw",
          equalGroups, stuckGroups);
    }
  }

  private void checkRewards(List<Answer> all, double[] rewards, long failures) {
    double first = rewards[0];
    boolean same = Arrays.stream(rewards).allMatch(reward -> reward == first);
    if (same && told.add(Finding.SAME_REWARD)) {
      if (first != full) {
        caution(unrewarded(all, first));
      } else if (failures > 0) {
        caution(
            "the reward fails for every answer that is not right, so nothing is learned; have it"
                + " return 0 for those");
      } else {
        caution(
            "all %s answers are right already, so there is nothing to learn; use harder"
                + " problems or a stricter reward",
            rewards.length);
      }
    } else if (!same && groups >= 2 * WINDOW && told.add(Finding.EQUAL_GROUPS)) {
      caution(
          "all answers to a problem get the same reward, so nothing is learned; raise"
              + " --temperature or --group, and check that the reward depends on the answer");
    }
  }

  private String unrewarded(List<Answer> all, double reward) {
    Answer shown = all.stream().filter(Answer::ended).findFirst().orElse(all.getFirst());
    String expected = shown.expected().shown();
    return (reward == 0
            ? "no answer has got a reward in " + all.size() + " tries"
            : "all " + all.size() + " answers have got the reward " + reward)
        + ", so nothing has been learned yet. In "
        + VisibleText.of(shown.question().place())
        + ":"
        + "\n  answer    "
        + quoted(shown.written().shown())
        + (shown.ended() ? "" : " (cut off)")
        + (expected.isEmpty() ? "" : "\n  expected  " + quoted(expected))
        + Rewards.moreLenient(all)
            .map(score -> "\n--reward " + score + " finds some of them right")
            .orElse("")
        + adviceOnFunctions()
        + "\n"
        + "try a worked example in the prompt, a reward for partial success, a larger --group, or a"
        + " fine-tune on examples first";
  }

  /** A function that compares a text with a number or a message raises no error in Python. */
  private String adviceOnFunctions() {
    return functions.isEmpty()
        ? ""
        : "\ncheck that "
            + PlainText.line(String.join(" or ", functions), SHOWN_CHARACTERS)
            + " rewards a right answer: print its arguments, and compare their types";
  }

  /** With both ends of a long text, since the result often comes last. */
  private static String quoted(String text) {
    int half = SHOWN_CHARACTERS / 2;
    String ends =
        text.length() <= SHOWN_CHARACTERS
            ? text
            : text.substring(0, half) + " ... " + text.substring(text.length() - half);
    return '"' + PlainText.line(ends.replace("\n", "\\n"), 2 * SHOWN_CHARACTERS) + '"';
  }

  private void caution(String text) {
    notices.accept(Notice.caution(text).aligned());
  }

  @FormatMethod
  private void caution(String format, Object... values) {
    caution(Texts.format(format, values));
  }
}
