package org.estafette.training.model;

import java.io.IOException;
import java.time.LocalDate;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;

/**
 * The settings that a new run takes from its chats. Being part of the configuration, they reach
 * every node and outlast a resume.
 */
public final class ChatSettings {
  /** The key that follows the data unless the user has set it. */
  public static final String CONTEXT = "model.context";

  static final String FOUND = "data.chats";
  private static final String FIELDS = "data.fields";

  /** Longer contexts take so much memory that users should ask for them. */
  private static final int MAX_CONTEXT = 2048;

  /** A few very long examples should not make every step large. */
  private static final double SHARE_THAT_FITS = 0.995;

  private static final int CONTEXT_STEP = 64;

  private ChatSettings() {}

  /**
   * That the data is chats, the date for the chat template, and a context that is long enough; none
   * for other data.
   *
   * @param measuring whether the data is only evaluated, so that all examples should fit
   */
  public static Settings of(RunConfig config, boolean measuring) throws IOException {
    Settings settings = Settings.NONE;
    checkFields(config, measuring);
    try (ChatData chats = open(config, measuring, ReadProgress.NONE, line -> {}).orElse(null)) {
      if (chats == null) {
        return settings;
      }
      Optional<LocalDate> date = chats.date();
      settings = settings.withDerived(FOUND, true, "the records are chats");
      if (date.isPresent()) {
        String why = "the chat template writes a date, which must not change during the run";
        settings = settings.withDerived("data.chat-date", date.get().toString(), why);
      }
      long asked = config.rewards().enabled() ? config.output().evaluation().answerTokens() : 0;
      int most = (int) Math.min(MAX_CONTEXT + asked, positions(config));
      if (!config.isSet(CONTEXT) && most > config.model().context()) {
        int needed =
            config.rewards().enabled()
                ? longestAnswered(config, chats)
                : chats.lengths().length(measuring ? 1 : SHARE_THAT_FITS);
        if (needed > config.model().context()) {
          int rounded = Math.ceilDiv(needed, CONTEXT_STEP) * CONTEXT_STEP;
          settings =
              settings.withDerived(
                  CONTEXT, Math.min(most, rounded), "the long chats have " + needed + " tokens");
        }
      }
    } catch (UnreadableDataException | IllegalArgumentException e) {
      // Reading all of the data will fail as well, and report the first bad record.
      return settings;
    }
    return settings;
  }

  /**
   * A run's recorded names are not checked, since it may be measured on data with the usual ones.
   *
   * @throws ConfigException if the user names a field that no record has
   */
  public static void checkFields(RunConfig config, boolean measuring) throws IOException {
    if (!config.isSet(FIELDS)) {
      return;
    }
    Optional<String> unknown;
    try (ChatData chats = open(config, measuring, ReadProgress.NONE, _ -> {}).orElse(null)) {
      unknown = chats == null ? Optional.empty() : chats.unknownFields();
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return; // Reading the data for good will report it.
    }
    if (unknown.isPresent()) {
      throw new ConfigException(unknown.get());
    }
  }

  /** The tokens of a long problem with the longest answer that it may get. */
  private static int longestAnswered(RunConfig config, ChatData problems)
      throws UnreadableDataException {
    AnswerLimit limit = AnswerLimit.of(config, problems.tokenizer().original());
    // Other models seldom reason, and get only the room that the context has anyway.
    int reasoning =
        new AnswerParser(problems.tokenizer().trained("")).hasReasoningMarkup()
            ? limit.reasoningTokens()
            : 0;
    return problems.longest().stream()
        .mapToInt(problem ->
            problem.answerStart()
                + Math.min(positions(config), limit.tokens(problem.counted()) + reasoning))
        .max()
        .orElse(0);
  }

  /** Has data that is scored read as problems if it holds no chats with answers. */
  public static Settings forScore(RunConfig config) throws IOException {
    try (ChatData chats = open(config, true, ReadProgress.NONE, _ -> {}).orElse(null)) {
      return !hasText(config) || (chats != null && chats.hasAnswers())
          ? Settings.NONE
          : Settings.NONE.withDerived("data.problems", true, "the data has no chats with answers");
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return Settings.NONE; // Reading the data for good will report it.
    }
  }

  /**
   * The context in which a model writes the answers that are scored. Reasoning needs more room than
   * the examples of a run have.
   */
  public static int answerContext(RunConfig config, int ofExamples) {
    if (BaseSettings.architecture(config).isEmpty()
        || config.output().evaluation().judge().equals(EvaluationSection.BY_REWARDS)) {
      return ofExamples;
    }
    int limit = config.output().evaluation().answerTokens();
    long room = limit > 0 ? limit : EvaluationSection.REASONING_TOKENS;
    return (int) Math.max(ofExamples, Math.min(positions(config), ofExamples + room));
  }

  /** A context that holds every chat that is measured, however long; none for other data. */
  public static Settings forLongest(RunConfig config) throws IOException {
    try (ChatData chats = open(config, true, ReadProgress.NONE, line -> {}).orElse(null)) {
      int wanted = chats == null ? 0 : chats.lengths().length(1);
      int context = Math.min(wanted, positions(config));
      return context > config.model().context()
          ? Settings.NONE.withDerived(
              CONTEXT, context, "the longest chat has " + wanted + " tokens")
          : Settings.NONE;
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return Settings.NONE; // Reading the data for good will report it.
    }
  }

  private static boolean hasText(RunConfig config) {
    return !config.data().path().isEmpty()
        && !config.model().external()
        && MethodKind.DATA.provider(config.data().kind()) instanceof TextProvider;
  }

  /** The longest context that the model can have. */
  private static int positions(RunConfig config) {
    String architecture = BaseSettings.architecture(config);
    if (!architecture.isEmpty()) {
      return ModelArchitecture.parse(architecture).positions();
    }
    return config.model().init().isEmpty() ? MAX_CONTEXT : config.model().context();
  }

  /**
   * Opens the data of a run to look at it.
   *
   * @return empty if the data is something else than chats
   * @throws IllegalArgumentException if a setting is wrong
   */
  public static Optional<ChatData> open(
      RunConfig config, boolean measuring, ReadProgress progress, Consumer<Notice> notices)
      throws IOException {
    if (!hasText(config)) {
      return Optional.empty();
    }
    return TextProvider.chats(Datasets.request(config, measuring, progress, notices));
  }
}
