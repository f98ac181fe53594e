package org.estafette.training.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Optional;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.tokenizer.ChatTemplates;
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
      if (ChatTokenizer.hasTemplate(TokenizerFolder.open(checkpoint))) {
        return Settings.NONE.withDerived(TEMPLATE, chats.tokenizer().source(), REASON);
      }
    } catch (UnreadableDataException | IllegalArgumentException e) {
      return Settings.NONE; // Reading the data for good will report it.
    }
    return recorded(confOf(checkpoint)).filter(TrainedTemplate::hasChats).isPresent()
        ? withoutIfPossible(config, true)
        : Settings.NONE;
  }

  /**
   * For a new run on a model that was trained without a template, and for measuring such a model
   * apart from its run.
   */
  public static Settings ofModel(RunConfig config, boolean measuring) throws IOException {
    String start =
        config.model().adapter().isEmpty() ? config.model().init() : config.model().adapter();
    if (start.isEmpty() || config.isSet(TEMPLATE)) {
      return Settings.NONE;
    }
    Path folder = HubModel.cachedFolder(Path.of(start));
    return folder != null && (ChatTemplates.wasLeftOut(folder) || wasLeftOut(confOf(folder)))
        ? withoutIfPossible(config, measuring)
        : Settings.NONE;
  }

  /**
   * A model's tokenizer. If its run has left the template out and the files do not say so, it gets
   * the template that passes prompts on as they are.
   *
   * @param conf the config.conf of its run
   */
  public static Tokenizer tokenizer(ModelFolder model, Optional<Path> conf) throws IOException {
    Tokenizer own = model.tokenizer();
    return wasLeftOut(conf) && !ChatTemplates.wasLeftOut(model.tokenizerFolder())
        ? new ChatTokenizer(own, ChatTokenizer.NO_TEMPLATE, LocalDate.EPOCH).untemplated(false)
        : own;
  }

  private static boolean wasLeftOut(Optional<Path> conf) {
    return recorded(conf).filter(run -> hasChats(run) && leavesOut(run)).isPresent();
  }

  /** Whether a config.conf is of a run on chats that did not leave the template out. */
  public static boolean wasAllowed(Optional<Path> conf) {
    return recorded(conf).filter(run -> hasChats(run) && !leavesOut(run)).isPresent();
  }

  private static boolean leavesOut(RunConfig run) {
    return run.text(TEMPLATE).equals(ChatTokenizer.NO_TEMPLATE);
  }

  private static boolean hasChats(RunConfig run) {
    return !run.hasDefault(ChatSettings.FOUND);
  }

  private static Optional<Path> confOf(Path checkpoint) {
    return Optional.of(RunFolder.ofCheckpoint(checkpoint).config())
        .filter(
            conf -> Files.isRegularFile(conf) && Files.exists(checkpoint.resolve("manifest.json")));
  }

  private static Optional<RunConfig> recorded(Optional<Path> conf) {
    try {
      return conf.map(ConfigReader::recorded);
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
