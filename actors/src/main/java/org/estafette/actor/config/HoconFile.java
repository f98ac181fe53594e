package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.algorithm.data.UnicodeText;

/** Parses HOCON files, in whatever encoding and with whatever line ends an editor saved them. */
final class HoconFile {
  private HoconFile() {}

  /**
   * Parses a file.
   *
   * @param what the file is, for messages
   * @param hint what to do if it cannot be read
   * @throws ConfigException if it cannot be read, or is not HOCON
   */
  static Config parse(Path file, String what, String hint) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new ConfigException(
          what
              + " "
              + file
              + (Files.exists(file) ? " cannot be read" : " does not exist")
              + " (expected a HOCON file"
              + hint
              + ")");
    }
    try {
      byte[] content = Files.readAllBytes(file);
      String text = UnicodeText.of(content);
      String written = new String(content, StandardCharsets.UTF_8);
      // The library reads plain UTF-8 itself, and resolves its includes.
      boolean plain = Files.isRegularFile(file) && written.replace("\r\n", "\n").equals(text);
      return (plain
              ? ConfigFactory.parseFile(file.toFile())
              : ConfigFactory.parseString(text, options(file)))
          .resolve();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException(file + " is not valid HOCON: " + e.getMessage());
    } catch (IOException e) {
      throw new ConfigException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Parses text; {@code what} names it in messages. */
  static Config parse(String text, String what) {
    try {
      return ConfigFactory.parseString(text).resolve();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException(what + " is not valid HOCON: " + e.getMessage());
    }
  }

  private static ConfigParseOptions options(Path file) {
    return ConfigParseOptions.defaults()
        .setOriginDescription(file.toString())
        .appendIncluder(
            new ConfigIncluder() {
              @Override
              public ConfigIncluder withFallback(ConfigIncluder other) {
                return this;
              }

              @Override
              public ConfigObject include(ConfigIncludeContext context, String name) {
                return ConfigFactory.parseFileAnySyntax(file.resolveSibling(name).toFile()).root();
              }
            });
  }
}
