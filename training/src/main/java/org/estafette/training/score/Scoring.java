package org.estafette.training.score;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.chat.ChatData;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.plan.PlanExtension;
import org.jspecify.annotations.Nullable;

/** The held-out questions of a run's data, and the score by which answers to them are judged. */
public final class Scoring {
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final String name;
  private final Judge judge;
  private final Problems problems;

  private final AnswerWriter writer;
  private final int leftOut;
  private final AskedPrompts prompts;

  /** A hash of what is asked and expected, and of the room for the answers. */
  private final int task;

  private final boolean callsFunctions;

  /** Each question with its expected answer, as if the model had written that. */
  private final List<Answer> expected = new ArrayList<>();

  /**
   * Reads the questions of chats again from the files, since their examples know neither turns nor
   * columns.
   *
   * @param score as {@link EvaluationSection#judge} has it
   * @param most different prompts that are asked; fewer are the first of more
   * @throws ConfigException if the score does not suit the data
   */
  public Scoring(
      String score,
      RunConfig config,
      Dataset dataset,
      int most,
      RewardProcess process,
      Consumer<Notice> notices) {
    Extensions.all(PlanExtension.class).forEach(e -> e.requireSingleModel(config, "--score"));
    if (!(dataset instanceof ExampleDataset examples)) {
      throw noChats();
    }
    AnswerParser parser = new AnswerParser(dataset.tokenizer());
    boolean calls = score.equals(Judges.TOOL_CALL);
    boolean byRewards = score.equals(EvaluationSection.BY_REWARDS);
    List<String> rewards = config.rewards().scores();
    List<String> scores = byRewards ? rewards : List.of(score);
    List<List<Question>> records =
        read(config, examples, calls, EvaluationSection.isReward(score)).stream()
            .map(own ->
                own.stream()
                    .map(each -> Problems.judgedBy(scores, each, dataset.tokenizer()))
                    .toList())
            .toList();
    List<Question> questions = records.stream().flatMap(List::stream).toList();
    this.name = byRewards ? String.join(" + ", rewards) : RewardsSection.nameOf(score);
    this.problems = new Problems(config, questions, dataset.tokenizer(), parser);
    int limit = config.output().evaluation().answerTokens();
    boolean asInTraining = byRewards || rewards.contains(name);
    this.writer =
        new AnswerWriter(
            parser,
            ChatSettings.answerContext(config, config.model().context()),
            asInTraining ? problems::wantedTokens : _ -> limit,
            asInTraining ? problems.limit().reasoningTokens() : 0);
    Judges judges = new Judges(parser, questions, process);
    this.judge =
        byRewards ? new Rewards(config, problems, process) : judges.of(score, _ -> TIMEOUT);
    ToolCalls toolCalls = judges.calls();
    List<Answer> all = new ArrayList<>();
    for (List<Question> record : records) {
      List<Answer> own =
          record.stream().map(question -> Answer.asExpected(question, parser)).toList();
      List<Answer> calling = own.stream().filter(a -> calls && toolCalls.isExpected(a)).toList();
      all.addAll(calling.isEmpty() ? List.of(own.getLast()) : calling);
    }
    keepUsable(all, Problems.areIn(examples) ? judge::lackOfProblem : this::lackOfChat, notices);
    this.leftOut = all.size() - expected.size();
    if (calls && expected.stream().noneMatch(toolCalls::isExpected)) {
      throw new ConfigException(
          all.stream().anyMatch(toolCalls::isExpected)
              ? "--score tool-call: the chat template does not write tool calls (expected one that"
                  + " does, which --chat-template can name)"
              : "--score tool-call: no held-out chat calls a tool (expected tool_calls in an"
                  + " answer)");
    }
    if (expected.isEmpty()) {
      throw new ConfigException(
          "--score "
              + name
              + ": no held-out answer can be scored (expected answers that suit this score)");
    }
    this.prompts = new AskedPrompts(expected, most);
    this.callsFunctions = scores.stream().anyMatch(EvaluationSection::isReward);
    this.task = hashOfTask(callsFunctions);
    describePrompts(most, notices);
  }

  private void describePrompts(int most, Consumer<Notice> notices) {
    if (prompts.available() < expected.size()) {
      notices.accept(
          Notice.note(
              Texts.format(
                  "the score counts each prompt once, with the mean mark of its records: %,d among"
                      + " %,d held-out records",
                  prompts.available(), expected.size())));
    }
    if (prompts.available() > most) {
      notices.accept(
          Notice.note(
              Texts.format(
                  "the score takes %,d of %,d held-out answers (evaluation.questions)",
                  most, prompts.available())));
    }
  }

  private int hashOfTask(boolean withColumns) {
    return prompts
        .records()
        .mapToInt(each ->
            Objects.hash(
                Arrays.hashCode(each.question().prompt()),
                each.accepted(),
                writer.limits().applyAsInt(each.question()),
                withColumns ? PythonValues.of(each.question().columns()) : null))
        .reduce(Objects.hash(writer.context(), writer.reasoning()), (sum, each) -> 31 * sum + each);
  }

  /** The scoring that a run's keys ask for. */
  public static Scoring ofRun(
      RunConfig config, Dataset dataset, RewardProcess process, Consumer<Notice> notices) {
    if (config.model().init().isEmpty()) {
      throw new ConfigException(
          "--score without --model (expected a fine-tune, whose model can answer before it is"
              + " trained); use `evaluate --score` after this run");
    }
    EvaluationSection keys = config.output().evaluation();
    // A run with rewards chooses how many it asks, and says so with its first score.
    int most = config.rewards().enabled() ? Integer.MAX_VALUE : keys.questions();
    return new Scoring(keys.judge(), config, dataset, most, process, notices);
  }

  /** Has the score judge an expected answer, so that a faulty function fails before the work. */
  public void rehearse(Consumer<Notice> notices) {
    Consumer<String> output = line -> notices.accept(Notice.of(Label.FUNCTION, line));
    try {
      judge.load(output);
      // A reward may fail for some answers, and any function for an empty one.
      if (!(judge instanceof Rewards) && !expected.getFirst().isEmpty()) {
        judge.mark(expected.subList(0, 1), output);
      }
    } catch (JudgeFailure e) {
      throw failure(e);
    }
  }

  private ConfigException failure(JudgeFailure cause) {
    return new ConfigException("--score " + name + " " + cause.getMessage());
  }

  private static ConfigException noChats() {
    return new ConfigException(
        "--score with data that has no questions (expected chats, or prompts with completions)");
  }

  private static List<List<Question>> read(
      RunConfig config, ExampleDataset dataset, boolean everyAnswer, boolean columns) {
    Examples examples = dataset.examples();
    if (Problems.areIn(dataset)) {
      return examples.validation().stream().map(each -> List.of(Question.behind(each))).toList();
    }
    boolean allHeldOut = examples.training().isEmpty();
    try (ChatData chats =
        ChatSettings.open(config, allHeldOut, ReadProgress.NONE, _ -> {})
            .orElseThrow(Scoring::noChats)) {
      return chats.questions(examples.validation(), everyAnswer, columns);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String lackOfChat(Answer right) {
    boolean fits = right.question().prompt().length + right.tokens().length <= writer.context();
    return fits ? judge.lack(right) : "no room in the context (model.context)";
  }

  private void keepUsable(
      List<Answer> all, Function<Answer, String> lacks, Consumer<Notice> notices) {
    Map<String, List<Answer>> byLack = new LinkedHashMap<>();
    for (Answer each : all) {
      String lack = lacks.apply(each);
      (lack.isEmpty() ? expected : byLack.computeIfAbsent(lack, _ -> new ArrayList<>())).add(each);
    }
    byLack.forEach((lack, left) ->
        notices.accept(
            Notice.caution(
                Texts.format(
                    "the score leaves out %,d of %,d expected answers, which have %s; the"
                        + " first is in %s",
                    left.size(),
                    all.size(),
                    lack,
                    VisibleText.of(left.getFirst().question().place())))));
  }

  public String name() {
    return name;
  }

  /** The held-out answers that do not suit the score. */
  public int leftOut() {
    return leftOut;
  }

  /**
   * Tells whether two scores come from the same questions, limits, weights and code. It changes
   * within a run if a function's file is corrected after a failure.
   */
  public int checksum() {
    return Objects.hash(name, task, judge.fingerprint());
  }

  /**
   * Whether a user's function gives marks. These can change although the {@link #checksum} does
   * not, for example with a variable, a library or a service that the function uses.
   */
  public boolean callsFunctions() {
    return callsFunctions;
  }

  /** Answers from {@link #answers} in a form that can be saved. */
  public WrittenAnswers written(List<Answer> answers) {
    return new WrittenAnswers(task, answers.stream().map(WrittenAnswers.Written::of).toList());
  }

  /** The answers that were saved; empty if they belong to other questions or limits. */
  public Optional<List<Answer>> restored(WrittenAnswers saved) {
    List<Answer> asked = prompts.longest();
    if (saved.task() != task || saved.each().size() > asked.size()) {
      return Optional.empty();
    }
    List<Answer> answers = new ArrayList<>();
    for (WrittenAnswers.Written each : saved.each()) {
      answers.add(asked.get(answers.size()).rewritten(each.array(), each.ended(), writer.parser()));
    }
    return Optional.of(answers);
  }

  /** Answers all questions with the likeliest tokens. {@code progress} gets the number left. */
  public List<Answer> answers(@Nullable TextGenerator model, IntConsumer progress) {
    return answers(model, expected.size(), progress);
  }

  /** The same for the first questions. */
  public List<Answer> answers(@Nullable TextGenerator model, int first, IntConsumer progress) {
    if (model == null) {
      throw new ConfigException(
          "--score with a model that writes no text (expected a language model)");
    }
    return writer.write(model, prompts.longest().stream().limit(first).toList(), progress);
  }

  /**
   * @param answers from {@link #answers}, or the first of them
   * @param output receives the lines that a user's function prints
   * @throws ConfigException if such a function fails
   */
  public Marked mark(List<Answer> answers, Consumer<String> output) {
    try {
      return prompts.mark(answers, all -> judge.mark(all, output));
    } catch (JudgeFailure e) {
      throw failure(e);
    }
  }

  /** A question as the user has written it. */
  public String text(Question question) {
    return problems.text(question);
  }
}
