package org.estafette.training.config.setting;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.chat.VisibleText;

/** Parses HOCON files, in whatever encoding and with whatever line ends an editor saved them. */
public final class HoconFile {
  private HoconFile() {}

  /**
   * Parses a file.
   *
   * @param what the file is, for messages
   * @param hint what to do if it cannot be read
   * @throws ConfigException if it cannot be read, or is not HOCON
   */
  public static Config parse(Path file, String what, String hint) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      String fault = Files.exists(file) ? "cannot be read" : "does not exist";
      throw ConfigException.formatted(
          "%s %s %s (expected a HOCON file%s)", what, file, fault, hint);
    }
    if (Secrets.areIn(file.toFile())) {
      throw new ConfigException(
          what + " " + file + " holds a secret (expected a HOCON file" + hint + ")");
    }
    try {
      byte[] content = Files.readAllBytes(file);
      String text = UnicodeText.decode(content);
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

  /** Parses text of this machine; {@code what} names it in messages. */
  public static Config parse(String text, String what) {
    try {
      return ConfigFactory.parseString(text).resolve();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException(what + " is not valid HOCON: " + e.getMessage());
    }
  }

  /**
   * Parses text from another machine. It can refer to nothing: to no file, URL, resource or
   * environment variable, and not to its own keys.
   *
   * @param what names it in messages
   */
  public static Config plain(String text, String what) {
    Config config;
    try {
      config =
          ConfigFactory.parseString(
              text,
              ConfigParseOptions.defaults()
                  .setOriginDescription(what)
                  .setIncluder(new NoIncludes(what)));
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException(
          what + " is not valid HOCON: " + VisibleText.of(String.valueOf(e.getMessage())));
    }
    if (!config.isResolved()) {
      throw notPlain(what, "a substitution");
    }
    return config;
  }

  private static ConfigException notPlain(String what, String found) {
    return ConfigException.formatted(
        "%s has %s (expected plain values); no release of Estafette sends that, so do not join"
            + " this run",
        what, found);
  }

  /** The library follows each kind of include itself unless the includer has its interface. */
  private record NoIncludes(String what)
      implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder other) {
      return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      throw notPlain(what, "an include");
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      return include(context, "");
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
      return include(context, "");
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String name) {
      return include(context, "");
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
