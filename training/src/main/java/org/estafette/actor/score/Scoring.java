package org.estafette.actor.score;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.EvaluationSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.ChatSettings;
import org.estafette.actor.plan.SharedModelKind;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.model.TextGenerator.Prompt;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.ChatData;
import org.jspecify.annotations.Nullable;

/** The held-out questions of a run's data, and the score by which answers to them are judged. */
public final class Scoring {
  private static final String TOOL_CALL = "tool-call";
  private static final String REGEX = "regex:";

  /** An answer may have twice the tokens of the expected one, and at least so many. */
  private static final int LEAST_TOKENS = 128;

  /** Prompts that a generator gets at once. */
  private static final int GROUP = 256;

  private final String name;
  private final Judge judge;
  private final Tokenizer tokenizer;
  private final Set<Integer> stops;
  private final int context;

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
      String score, RunConfig config, Dataset dataset, int most, Consumer<String> notices) {
    if (SharedModelKind.of(config) == SharedModelKind.MODULES) {
      throw new ConfigException(
          "--score with --paths (expected one model, such as a path that `checkpoint export --path"
              + " P` has written)");
    }
    if (!(dataset instanceof ExampleDataset examples)) {
      throw noChats();
    }
    this.tokenizer = dataset.tokenizer();
    this.stops = ChatTurns.stops(tokenizer);
    this.context = config.model().context();
    boolean calls = score.equals(TOOL_CALL);
    RewardFunction reward = EvaluationSection.isReward(score) ? new RewardFunction(score) : null;
    List<Answer> all = new ArrayList<>();
    for (List<Question> record : read(config, examples, calls, reward != null)) {
      List<Answer> own = record.stream().map(this::asExpected).toList();
      List<Answer> calling = own.stream().filter(a -> calls && ToolCalls.isExpected(a)).toList();
      all.addAll(calling.isEmpty() ? List.of(own.getLast()) : calling);
    }
    this.name = reward != null ? reward.name() : score;
    this.judge = reward != null ? reward : calls ? toolCalls(all) : comparison(score);
    keepUsable(all, notices);
    if (calls && expected.stream().noneMatch(ToolCalls::isExpected)) {
      throw new ConfigException(
          all.stream().anyMatch(ToolCalls::isExpected)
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
      // Evenly spread, because files are often sorted by topic.
      List<Answer> usable = List.copyOf(expected);
      expected.clear();
      LongStream.range(0, most)
          .forEach(i -> expected.add(usable.get((int) (i * usable.size() / most))));
    }
  }

  /** The scoring that a run's keys ask for. */
  public static Scoring ofRun(RunConfig config, Dataset dataset, Consumer<String> notices) {
    if (config.model().init().isEmpty()) {
      throw new ConfigException(
          "--score without --model (expected a fine-tune, whose model can answer before it is"
              + " trained); use `evaluate --score` after this run");
    }
    EvaluationSection keys = config.output().evaluation();
    return new Scoring(keys.judge(), config, dataset, keys.questions(), notices);
  }

  /** Has the score judge an expected answer, so that a faulty function fails before the work. */
  public void rehearse() {
    judge.marks(expected.subList(0, 1));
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

  private static Judge toolCalls(List<Answer> all) {
    return new ToolCalls(
        all.stream().flatMap(a -> a.question().calls().stream()).collect(Collectors.toSet()));
  }

  private static Judge comparison(String score) {
    return switch (score) {
      case "exact" -> Comparison.exact();
      case "number" -> Comparison.number();
      case "json" -> Comparison.json();
      default -> Comparison.regex(score.substring(REGEX.length()));
    };
  }

  private void keepUsable(List<Answer> all, Consumer<String> notices) {
    Map<String, List<Answer>> byLack = new LinkedHashMap<>();
    for (Answer each : all) {
      boolean fits = each.question().prompt().length + each.tokens().length <= context;
      String lack = fits ? judge.lack(each) : "no room in the context (model.context)";
      (lack.isEmpty() ? expected : byLack.computeIfAbsent(lack, _ -> new ArrayList<>())).add(each);
    }
    byLack.forEach((lack, left) ->
        notices.accept(
            String.format(
                Locale.ROOT,
                "caution   the score leaves out %,d of %,d expected answers, which have %s; the"
                    + " first is in %s",
                left.size(),
                all.size(),
                lack,
                VisibleText.of(left.getFirst().question().place()))));
  }

  private Answer asExpected(Question question) {
    int[] tokens = IntStream.of(question.answer()).takeWhile(t -> !stops.contains(t)).toArray();
    String text = decode(tokens);
    return new Answer(question, text, text, tokens, true);
  }

  /** The end of the reasoning is kept even if it is a special token. */
  private String decode(int[] tokens) {
    int[] close = tokenizer.encode(Answer.CLOSE);
    boolean special = close.length == 1 && tokenizer.decode(close).isEmpty();
    for (int i = tokens.length - 1; special && i >= 0; i--) {
      if (tokens[i] == close[0]) {
        return Answer.OPEN
            + tokenizer.decode(Arrays.copyOf(tokens, i))
            + Answer.CLOSE
            + tokenizer.decode(Arrays.copyOfRange(tokens, i, tokens.length));
      }
    }
    return tokenizer.decode(tokens);
  }

  /** The score's name, for users. */
  public String name() {
    return name;
  }

  /** The number of questions. */
  public int size() {
    return expected.size();
  }

  /** Tells whether two starts of a run ask and judge the same. */
  public int checksum() {
    int sum = name.hashCode();
    for (Answer each : expected) {
      sum = 31 * sum + Arrays.hashCode(each.question().prompt()) + Arrays.hashCode(each.tokens());
    }
    return sum;
  }

  /**
   * The context that holds any answer to examples of up to this length.
   *
   * @param tokens see {@link #of}
   */
  public static int context(int longest, int tokens) {
    return Math.clamp(
        (long) longest + (tokens > 0 ? tokens : Math.max(LEAST_TOKENS, longest)),
        1,
        Integer.MAX_VALUE);
  }

  /**
   * Has a model answer all questions with its likeliest tokens, and judges the answers.
   *
   * @param tokens the limit for an answer; 0 for one that follows the expected answer
   * @param progress receives the number of answers so far
   */
  public Marked of(@Nullable TextGenerator model, int tokens, IntConsumer progress) {
    if (model == null) {
      throw new ConfigException(
          "--score with a model that writes no text (expected a language model)");
    }
    List<Integer> order =
        IntStream.range(0, size())
            .boxed()
            .sorted(Comparator.comparing(i -> expected.get(i).question().prompt(), Arrays::compare))
            .toList();
    List<Answer> answers = new ArrayList<>(expected);
    for (int from = 0; from < size(); from += GROUP) {
      progress.accept(from);
      List<Integer> group = order.subList(from, Math.min(size(), from + GROUP));
      List<Prompt> prompts = group.stream().map(i -> prompt(expected.get(i), tokens)).toList();
      List<int[]> written = model.complete(prompts, stops);
      for (int i = 0; i < group.size(); i++) {
        Answer right = expected.get(group.get(i));
        int[] own = written.get(i);
        boolean ended = own.length < prompts.get(i).most();
        answers.set(
            group.get(i), new Answer(right.question(), right.text(), decode(own), own, ended));
      }
    }
    return new Marked(answers, judge.marks(answers));
  }

  private Prompt prompt(Answer right, int tokens) {
    int[] prompt = right.question().prompt();
    int most = tokens > 0 ? tokens : Math.max(LEAST_TOKENS, 2 * right.tokens().length);
    return new Prompt(prompt, Math.min(most, context + 1 - prompt.length));
  }

  /** A question as the user has written it. */
  public String text(Question question) {
    return ChatTurns.withoutFrame(tokenizer, tokenizer.decode(question.prompt()));
  }
}
