package org.estafette.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how records become chats. */
public final class ChatOptions {
  /** The template travels in the run's configuration. The longest known ones have 20 kB. */
  private static final int MAX_TEMPLATE_BYTES = 1 << 16;

  @Option(
      names = "--fields",
      paramLabel = "NAMES",
      description = "The data's names for the fields of chats: prompt=question,completion=answer.")
  @Nullable String fields;

  @Option(
      names = "--chat-template",
      paramLabel = "FILE",
      description =
          "A Jinja template for chats, or none to join prompts and completions as they are."
              + " Default: the model's own, or else a plain one.")
  @Nullable Path template;

  @Option(
      names = "--skip-bad-records",
      description = "Leave out and count the records of chats that cannot be trained on.")
  boolean skipBadRecords;

  /** Read once, since the file may be a pipe. */
  private @Nullable String templateText;

  public Settings settings() {
    if (template != null && templateText == null) {
      templateText = read(template);
    }
    return Settings.NONE
        .withOption("--fields", "data.fields", fields)
        .withOption("--chat-template", "data.chat-template", templateText)
        .withOption("--skip-bad-records", "data.skip-bad-records", skipBadRecords ? true : null);
  }

  private static String read(Path file) {
    if (file.toString().equals(ChatTokenizer.NO_TEMPLATE)) {
      return ChatTokenizer.NO_TEMPLATE;
    }
    String option = "--chat-template " + file;
    String text;
    try (var in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_TEMPLATE_BYTES + 1);
      text = bytes.length > MAX_TEMPLATE_BYTES ? "" : UnicodeText.of(bytes);
    } catch (IOException e) {
      throw new ConfigException(option + " (expected a file that can be read)", e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(option + ": " + e.getMessage(), e);
    }
    boolean json = file.toString().endsWith(".json");
    if (!text.contains("messages") || json) {
      throw new ConfigException(
          option
              + " (expected a Jinja template that writes `messages`, such as a model's"
              + " chat_template.jinja: Unicode text of at most 64 KiB)");
    }
    return text;
  }
}
