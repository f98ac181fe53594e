package org.estafette.training.score;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.estafette.actor.config.ConfigException;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.ChatData;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.EvaluationSection;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.plan.SharedModelKind;
import org.jspecify.annotations.Nullable;

/** The held-out questions of a run's data, and the score by which answers to them are judged. */
public final class Scoring {
  private static final String TOOL_CALL = "tool-call";
  private static final String REGEX = "regex:";

  private final String name;
  private final Judge judge;
  private final Tokenizer tokenizer;
  private final AnswerParser parser;
  private final AnswerWriter writer;
  private final int leftOut;

  /** Each question with its expected answer, as if the model had written that. */
  private final List<Answer> expected = new ArrayList<>();

  /**
   * Reads the questions again from the files, since examples know neither turns nor columns.
   *
   * @param score as {@link EvaluationSection#judge} has it
   * @param most questions that are kept
   * @throws ConfigException if the score does not suit the data
   */
  public Scoring(
      String score, RunConfig config, Dataset dataset, int most, Consumer<Notice> notices) {
    if (SharedModelKind.of(config) == SharedModelKind.MODULES) {
      throw new ConfigException(
          "--score with --paths (expected one model, such as a path that `checkpoint export --path"
              + " P` has written)");
    }
    if (!(dataset instanceof ExampleDataset examples)) {
      throw noChats();
    }
    this.tokenizer = dataset.tokenizer();
    this.parser = new AnswerParser(tokenizer);
    this.writer =
        new AnswerWriter(
            parser,
            ChatSettings.answerContext(config, config.model().context()),
            config.output().evaluation().answerTokens());
    boolean calls = score.equals(TOOL_CALL);
    boolean function = EvaluationSection.isReward(score);
    List<List<Question>> records = read(config, examples, calls, function);
    ToolCalls toolCalls = toolCalls(records);
    RewardFunction reward = function ? new RewardFunction(score, toolCalls) : null;
    List<Answer> all = new ArrayList<>();
    for (List<Question> record : records) {
      List<Answer> own = record.stream().map(this::asExpected).toList();
      List<Answer> calling = own.stream().filter(a -> calls && toolCalls.isExpected(a)).toList();
      all.addAll(calling.isEmpty() ? List.of(own.getLast()) : calling);
    }
    this.name = reward != null ? reward.name() : score;
    this.judge = reward != null ? reward : calls ? toolCalls : comparison(score);
    keepUsable(all, notices);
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
    if (expected.size() > most) {
      notices.accept(
          Notice.note(
              String.format(
                  Locale.ROOT,
                  "the score takes %,d of %,d held-out answers (evaluation.questions)",
                  most,
                  expected.size())));
      // Evenly spread, because files are often sorted by topic.
      List<Answer> usable = List.copyOf(expected);
      expected.clear();
      LongStream.range(0, most)
          .forEach(i -> expected.add(usable.get((int) (i * usable.size() / most))));
    }
  }

  /** The scoring that a run's keys ask for. */
  public static Scoring ofRun(RunConfig config, Dataset dataset, Consumer<Notice> notices) {
    if (config.model().init().isEmpty()) {
      throw new ConfigException(
          "--score without --model (expected a fine-tune, whose model can answer before it is"
              + " trained); use `evaluate --score` after this run");
    }
    EvaluationSection keys = config.output().evaluation();
    return new Scoring(keys.judge(), config, dataset, keys.questions(), notices);
  }

  /** Has the score judge an expected answer, so that a faulty function fails before the work. */
  public void rehearse(Consumer<Notice> notices) {
    mark(expected.subList(0, 1), line -> notices.accept(Notice.of(Label.FUNCTION, line)));
  }

  private static ConfigException noChats() {
    return new ConfigException(
        "--score with data that has no questions (expected chats, or prompts with completions)");
  }

  private static List<List<Question>> read(
      RunConfig config, ExampleDataset dataset, boolean everyAnswer, boolean columns) {
    Examples examples = dataset.examples();
    boolean allHeldOut = examples.training().isEmpty();
    try (ChatData chats =
        ChatSettings.open(config, allHeldOut, ReadProgress.NONE, _ -> {})
            .orElseThrow(Scoring::noChats)) {
      return chats.questions(examples.validation(), everyAnswer, columns);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ToolCalls toolCalls(List<List<Question>> records) {
    return new ToolCalls(
        parser.calls(),
        records.stream()
            .flatMap(List::stream)
            .flatMap(question -> question.calls().stream())
            .collect(Collectors.toSet()));
  }

  private static Judge comparison(String score) {
    return switch (score) {
      case "exact" -> Comparison.exact();
      case "number" -> new SameNumber();
      case "json" -> Comparison.json();
      default -> Comparison.regex(score.substring(REGEX.length()));
    };
  }

  private void keepUsable(List<Answer> all, Consumer<Notice> notices) {
    Map<String, List<Answer>> byLack = new LinkedHashMap<>();
    for (Answer each : all) {
      boolean fits = each.question().prompt().length + each.tokens().length <= writer.context();
      String lack = fits ? judge.lack(each) : "no room in the context (model.context)";
      (lack.isEmpty() ? expected : byLack.computeIfAbsent(lack, _ -> new ArrayList<>())).add(each);
    }
    byLack.forEach((lack, left) ->
        notices.accept(
            Notice.caution(
                String.format(
                    Locale.ROOT,
                    "the score leaves out %,d of %,d expected answers, which have %s; the"
                        + " first is in %s",
                    left.size(),
                    all.size(),
                    lack,
                    VisibleText.of(left.getFirst().question().place())))));
  }

  private Answer asExpected(Question question) {
    int[] tokens = parser.untilStop(question.answer());
    ParsedAnswer parsed = parser.parseLike(tokens, question.prompt(), tokens);
    return new Answer(question, parsed, parsed, tokens, true);
  }

  /** The score's name, for users. */
  public String name() {
    return name;
  }

  /** The held-out answers that do not suit the score. */
  public int leftOut() {
    return leftOut;
  }

  /** Tells whether two starts of a run ask and judge the same. */
  public int checksum() {
    int sum = Objects.hash(name, writer.limit(), writer.context());
    for (Answer each : expected) {
      sum = 31 * sum + Arrays.hashCode(each.question().prompt()) + each.accepted().hashCode();
    }
    return sum;
  }

  /**
   * Has a model answer all questions with its likeliest tokens.
   *
   * @param progress receives the number of answers that are left
   */
  public List<Answer> answers(@Nullable TextGenerator model, IntConsumer progress) {
    if (model == null) {
      throw new ConfigException(
          "--score with a model that writes no text (expected a language model)");
    }
    return writer.write(model, expected, progress);
  }

  /**
   * @param output receives the lines that a user's function prints
   * @throws ConfigException if such a function fails
   */
  public Marked mark(List<Answer> answers, Consumer<String> output) {
    return judge.mark(answers, output);
  }

  /** A question as the user has written it. */
  public String text(Question question) {
    return ChatTurns.withoutFrame(tokenizer, tokenizer.decode(question.prompt()));
  }
}
