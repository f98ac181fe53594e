package org.estafette.training.score;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Texts;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.PlainText;
import org.estafette.training.score.JudgeFailure.Remedy;
import org.jspecify.annotations.Nullable;

/** The weighted sum of a run's rewards. A failure costs only the answers that it concerns. */
public final class Rewards implements Judge {
  private static final String FAILED = "a reward has failed";

  private record Part(String name, double weight, Judge judge) {}

  private final List<Part> parts = new ArrayList<>();
  private final Problems problems;

  /** Throws a {@link ConfigException} for a function that this machine's user has not named. */
  public Rewards(RunConfig config, Problems problems, RewardProcess process) {
    this.problems = problems;
    RewardsSection keys = config.rewards();
    Judges judges = new Judges(problems.parser(), problems.questions(), process);
    int ofStep = keys.group() * config.model().stepBatch();
    for (String score : keys.scores()) {
      String name = RewardsSection.nameOf(score);
      Judge judge =
          judges.of(
              EvaluationSection.isReward(name) ? located(name, keys) : name,
              answers -> keys.timeout().multipliedBy(Math.ceilDiv(answers, ofStep)));
      parts.add(new Part(name, keys.weights().get(parts.size()), judge));
    }
  }

  private static String located(String name, RewardsSection keys) {
    List<String> found =
        keys.functions().stream()
            .filter(own -> RewardsSection.nameOf(own).equals(name))
            .distinct()
            .toList();
    if (found.isEmpty()) {
      String shown = PlainText.line(name, PlainText.NAME);
      throw new ConfigException(
          "the run rewards answers with "
              + shown
              + ", and a machine runs only reward functions that are named on that machine"
              + " (expected a copy of that file here); add --reward "
              + shown);
    }
    if (found.size() > 1) {
      throw new ConfigException(
          "--reward names "
              + name
              + " in several folders (expected different names); rename one file");
    }
    return found.getFirst();
  }

  /** Loads the functions, and refuses a score that suits no problem. */
  public void check(Consumer<String> output) {
    for (Part part : parts) {
      Function<Question, String> lack =
          question -> part.judge().lackOfProblem(Answer.asExpected(question, problems.parser()));
      if (problems.questions().stream().map(lack).noneMatch(String::isEmpty)) {
        Question first = problems.questions().getFirst();
        throw PlainCause.attach(
            ConfigException.formatted(
                "--reward %s suits no problem: the expected answer in %s has %s (expected one"
                    + " to compare with); name its field with --fields completion=FIELD. Only"
                    + " FILE.py:FUNCTION and a regex:PATTERN without a capturing group need"
                    + " none",
                part.name(), VisibleText.of(first.place()), lack.apply(first)),
            "a reward suits none of its problems");
      }
    }
    load(output);
  }

  @Override
  public void load(Consumer<String> output) {
    for (Part part : parts) {
      try {
        part.judge().load(output);
      } catch (JudgeFailure e) {
        throw fatal(described(part, e));
      }
    }
  }

  /** A failure that ends the work. It may quote data, so other machines do not get its text. */
  public static ConfigException fatal(String message) {
    return PlainCause.attach(new ConfigException(message), FAILED);
  }

  /** Whether an error comes from {@link #fatal}. */
  public static boolean isFatal(@Nullable Throwable error) {
    return error instanceof ConfigException && PlainCause.of(error).orElse("").startsWith(FAILED);
  }

  private static String described(Part part, JudgeFailure failure) {
    return "--reward " + part.name() + " " + failure.getMessage();
  }

  /** A built-in score that finds more of these answers right than {@code exact} does. */
  public static Optional<String> moreLenient(List<Answer> answers) {
    return Stream.of(
            Map.<String, Check>entry("json", Comparison.json()),
            Map.<String, Check>entry("number", new SameNumber()))
        .filter(score ->
            answers.stream()
                .anyMatch(answer ->
                    score.getValue().accepts(answer) && !Comparison.exact().accepts(answer)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public boolean needsExpected() {
    return false;
  }

  /** What an expected answer lacks, if no score can use it. */
  @Override
  public String lack(Answer expected) {
    List<String> lacks = parts.stream().map(part -> part.judge().lackOfProblem(expected)).toList();
    return lacks.contains("") ? "" : lacks.getFirst();
  }

  /** {@code output} receives the lines that functions print. */
  public Grades grade(List<Answer> answers, Consumer<String> output) {
    return new Grading(answers, output).run();
  }

  @Override
  public Marked mark(List<Answer> answers, Consumer<String> output) {
    Grading grading = new Grading(answers, output);
    Grades grades = grading.run();
    if (grades.allFailed()) {
      throw fatal(grades.failure());
    }
    if (grading.failedPenalty) {
      throw fatal(
          Texts.format(
              "%s\n"
                  + "It has failed for %,d of %,d answers. Since this reward can be negative,"
                  + " counting them as 0 might raise the score; return a number for every answer.",
              grades.failure(), grades.failed().cardinality(), answers.size()));
    }
    grades.failure().lines().forEach(output);
    return new Marked(
        answers, grading.atLeast, grading.metrics, grading.extras, grades.failed(), null);
  }

  @Override
  public String fingerprint() {
    return parts.stream()
        .map(part -> part.weight() + " " + part.judge().fingerprint())
        .toList()
        .toString();
  }

  private final class Grading {
    private final List<Answer> answers;
    private final Consumer<String> output;
    private final Map<String, Double> metrics = new LinkedHashMap<>();
    private final Map<String, List<Object>> extras = new LinkedHashMap<>();
    private String failure = "";

    /** The answers for which the current part has failed. */
    private final BitSet failed = new BitSet();

    /** The totals, to which a part that has failed adds nothing. */
    private double[] atLeast = {};

    /** Whether such a part might have lowered them. */
    private boolean failedPenalty;

    Grading(List<Answer> answers, Consumer<String> output) {
      this.answers = answers;
      this.output = output;
    }

    Grades run() {
      double[] total = Marked.notYet(answers).marks();
      Map<String, double[]> byName = new LinkedHashMap<>();
      BitSet anyFailed = new BitSet();
      parts.stream().skip(1).forEach(part -> part.judge().expect(answers, output));
      for (Part part : parts) {
        failed.clear();
        double[] marks = marks(part, true);
        anyFailed.or(failed);
        failedPenalty |= !failed.isEmpty() && (part.weight() < 0 || part.judge().hasBeenNegative());
        byName.put(part.name(), marks);
        for (int i = 0; i < total.length; i++) {
          if (!Double.isNaN(marks[i])
              && !part.judge().lackOfProblem(answers.get(i).withExpectedText()).isEmpty()) {
            marks[i] = Double.NaN;
          }
          double weighted = part.weight() * marks[i];
          // As in TRL, a score that does not apply adds nothing.
          if (weighted < Double.POSITIVE_INFINITY) {
            total[i] = (Double.isNaN(total[i]) ? 0 : total[i]) + weighted;
          }
        }
      }
      atLeast = total.clone();
      for (int i : anyFailed.stream().toArray()) {
        atLeast[i] = Double.isNaN(total[i]) ? 0 : total[i];
        total[i] = Double.NaN;
      }
      return new Grades(total, byName, anyFailed, failure);
    }

    private double[] marks(Part part, boolean mayRepeat) {
      try {
        Marked marked = part.judge().mark(answers, output);
        metrics.putAll(marked.metrics());
        extras.putAll(marked.extras());
        return marked.marks();
      } catch (JudgeFailure e) {
        failure = described(part, e);
        if (e.remedy() == Remedy.ONCE_MORE && mayRepeat) {
          return marks(part, false);
        }
        if (e.remedy() == Remedy.EACH_ALONE) {
          return groupByGroup(part);
        }
        failed.set(0, answers.size());
        return Marked.notYet(answers).marks();
      }
    }

    /** A function may compare the answers to a problem, so these stay together if they can. */
    private double[] groupByGroup(Part part) {
      double[] marks = Marked.notYet(answers).marks();
      int from = 0;
      for (int to = 1; to <= marks.length; to++) {
        if (to == marks.length
            || !answers.get(to).question().equals(answers.get(from).question())) {
          if (!retry(part, from, to, marks)) {
            break;
          }
          from = to;
        }
      }
      return marks;
    }

    /**
     * Marks some answers together, or else each alone; false if no further call is worth trying.
     */
    private boolean retry(Part part, int from, int to, double[] marks) {
      try {
        double[] found = part.judge().mark(answers.subList(from, to), output).marks();
        System.arraycopy(found, 0, marks, from, to - from);
        return true;
      } catch (JudgeFailure e) {
        if (e.remedy() != Remedy.EACH_ALONE) {
          failed.set(from, marks.length);
          return false;
        }
        if (to - from == 1) {
          failed.set(from);
          return true;
        }
        return IntStream.range(from, to).allMatch(i -> retry(part, i, i + 1, marks));
      }
    }
  }
}
