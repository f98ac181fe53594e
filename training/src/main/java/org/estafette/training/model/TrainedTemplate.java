package org.estafette.training.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.tokenizer.ChatTurns;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/** Has a run's model asked in the form that it was trained on, unless the user names a template. */
public final class TrainedTemplate {
  private static final String TEMPLATE = "data.chat-template";
  private static final String REASON = "the model was trained in this form";
  private static final Settings WITHOUT =
      Settings.NONE.withDerived(TEMPLATE, ChatTokenizer.NO_TEMPLATE, REASON);

  private TrainedTemplate() {}

  /**
   * For measuring a checkpoint on other data. Its run's settings name the base's tokenizer, which
   * lacks a template that the run has added.
   */
  public static Settings forMeasuring(RunConfig config, Path checkpoint) throws IOException {
    try (ChatData chats = open(config, true)) {
      if (chats == null || chats.tokenizer().origin() != ChatTokenizer.Origin.DEFAULT) {
        return Settings.NONE;
      }
      if (ChatTurns.hasTemplate(TokenizerFolder.open(checkpoint))) {
        return Settings.NONE.withDerived(TEMPLATE, chats.tokenizer().source(), REASON);
      }
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return Settings.NONE; // Reading the data for good will report it.
    }
    return runOf(checkpoint).filter(TrainedTemplate::hasChats).isPresent()
        ? withoutIfPossible(config, true)
        : Settings.NONE;
  }

  /**
   * For a run that starts from another's checkpoint, whose files cannot say that it had no
   * template.
   */
  static Settings forNewRun(RunConfig config) throws IOException {
    String start =
        config.model().adapter().isEmpty() ? config.model().init() : config.model().adapter();
    return !start.isEmpty() && !config.isSet(TEMPLATE) && wasLeftOut(Path.of(start))
        ? withoutIfPossible(config, false)
        : Settings.NONE;
  }

  /** Whether a checkpoint is of a run with {@code --chat-template none}. */
  public static boolean wasLeftOut(Path checkpoint) {
    return runOf(checkpoint).filter(TrainedTemplate::leavesOut).isPresent();
  }

  /** Whether a checkpoint is of a run on chats that did not leave the template out. */
  public static boolean wasAllowed(Path checkpoint) {
    return runOf(checkpoint).filter(run -> hasChats(run) && !leavesOut(run)).isPresent();
  }

  private static boolean leavesOut(RunConfig run) {
    return run.source().getString("estafette." + TEMPLATE).equals(ChatTokenizer.NO_TEMPLATE);
  }

  private static boolean hasChats(RunConfig run) {
    return !run.hasDefault(ChatSettings.FOUND);
  }

  private static Optional<RunConfig> runOf(Path checkpoint) {
    Path conf = RunFolder.ofCheckpoint(checkpoint).config();
    try {
      return Files.isRegularFile(conf) && Files.exists(checkpoint.resolve("manifest.json"))
          ? Optional.of(ConfigReader.recorded(conf))
          : Optional.empty();
    } catch (ConfigException e) {
      return Optional.empty(); // Its model is of use without it.
    }
  }

  /** Messages cannot be written without a template. */
  private static Settings withoutIfPossible(RunConfig config, boolean measuring)
      throws IOException {
    try (ChatData chats = open(config.with(WITHOUT), measuring)) {
      return chats != null && chats.isReadable() ? WITHOUT : Settings.NONE;
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return Settings.NONE;
    }
  }

  private static @Nullable ChatData open(RunConfig config, boolean measuring) throws IOException {
    return ChatSettings.open(config, measuring, ReadProgress.NONE, _ -> {}).orElse(null);
  }
}
