package org.estafette.format.hub;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.estafette.format.ModelFileException;
import org.estafette.platform.Platform;
import org.estafette.platform.SystemProxy;
import org.jspecify.annotations.Nullable;

/** The environment variables of huggingface_hub, with its defaults. */
final class HubSettings {
  private static final String HUB = "https://huggingface.co";
  private static final Set<String> TRUE = Set.of("1", "on", "yes", "true");
  private static final double MAX_TIMEOUT_SECONDS = 86_400;

  /** What Python replaces in a path: $NAME and ${NAME}, and on Windows also %NAME%. */
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\w+|\\$\\{\\w+}" + (File.separatorChar == '/' ? "" : "|%\\w+%"));

  private final Function<String, @Nullable String> variables;

  HubSettings(Function<String, @Nullable String> variables) {
    this.variables = variables;
  }

  /** A Java program cannot set its own environment, so a system property of the same name wins. */
  static HubSettings ofProcess() {
    return new HubSettings(name -> System.getProperty(name, System.getenv(name)));
  }

  /** The first of these variables that is set; empty if none is. */
  String get(String... names) {
    for (String name : names) {
      String value = variables.apply(name);
      if (value != null && !value.isBlank()) {
        return value.strip();
      }
    }
    return "";
  }

  HubSettings anonymous() {
    return new HubSettings(
        name -> name.equals("HF_HUB_DISABLE_IMPLICIT_TOKEN") ? "1" : variables.apply(name));
  }

  /** As in Python, the system's proxy counts unless a variable names one. */
  HubSettings with(SystemProxy proxy) {
    if (!get("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY").isEmpty()) {
      return this;
    }
    String exceptions = get("no_proxy", "NO_PROXY") + "," + String.join(",", proxy.exceptions());
    Map<String, String> more = Map.of("https_proxy", proxy.address(), "no_proxy", exceptions);
    return new HubSettings(name -> more.containsKey(name) ? more.get(name) : variables.apply(name));
  }

  boolean isOn(String... names) {
    return TRUE.contains(get(names).toLowerCase(Locale.ROOT));
  }

  boolean offline() {
    return isOn("HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE");
  }

  boolean symlinks() {
    return !isOn("HF_HUB_DISABLE_SYMLINKS");
  }

  Path cache() {
    return path(home().resolve("hub"), "HF_HUB_CACHE", "HUGGINGFACE_HUB_CACHE");
  }

  private Path home() {
    Path caches = path(userHome().resolve(".cache"), "XDG_CACHE_HOME");
    return path(caches.resolve("huggingface"), "HF_HOME");
  }

  private Path userHome() {
    return Platform.current().files().home(get("HOME"));
  }

  private Path path(Path otherwise, String... names) {
    String value = get(names);
    if (value.equals("~") || value.startsWith("~/") || value.startsWith("~" + File.separator)) {
      value = userHome() + value.substring(1);
    }
    value = VARIABLE.matcher(value).replaceAll(this::expanded);
    return (value.isEmpty() ? otherwise : Path.of(value)).toAbsolutePath().normalize();
  }

  /** A variable that is not set stays as it is written. */
  private String expanded(MatchResult variable) {
    String value = variables.apply(variable.group().replaceAll("\\W", ""));
    return Matcher.quoteReplacement(value == null ? variable.group() : value);
  }

  /** The Hub's address, without a slash at its end. */
  URI endpoint() throws ModelFileException {
    String given = get("HF_ENDPOINT").replaceFirst("/+$", "");
    URI address = address(given.isEmpty() ? HUB : given);
    if (address == null || address.getUserInfo() != null) {
      // The value is not shown, as it may hold a password.
      throw new ModelFileException(
          "HF_ENDPOINT is not usable (expected an address such as https://huggingface.co, without a"
              + " password; a token goes into HF_TOKEN)");
    }
    return address;
  }

  boolean isMirror() throws ModelFileException {
    return !endpoint().toString().equals(HUB);
  }

  /** The text as an address for HTTP or HTTPS; null if it is none. */
  static @Nullable URI address(String text) {
    try {
      URI address = URI.create(text);
      return address.getHost() != null
              && String.valueOf(address.getScheme()).matches("https?")
              && HttpUrl.get(address) != null
          ? address
          : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  /** The user's token; empty if there is none. No message may contain it. */
  String token() throws IOException {
    if (isOn("HF_HUB_DISABLE_IMPLICIT_TOKEN")) {
      return "";
    }
    String token = get("HF_TOKEN", "HUGGING_FACE_HUB_TOKEN");
    String source = "HF_TOKEN";
    Path stored = path(home().resolve("token"), "HF_TOKEN_PATH");
    if (token.isEmpty() && Files.isReadable(stored)) {
      token = Files.readString(stored).replace("\uFEFF", "").strip();
      source = stored.toString();
    }
    if (!token.matches("[!-~]*")) {
      throw new ModelFileException(
          source + " has spaces or special characters (expected one token, such as hf_…)");
    }
    return token;
  }

  /** How long the Hub may take to describe a model or a file. */
  Duration answerTimeout() throws ModelFileException {
    return seconds("HF_HUB_ETAG_TIMEOUT", 10);
  }

  /** How long a download may go without a byte. */
  Duration downloadTimeout() throws ModelFileException {
    return seconds("HF_HUB_DOWNLOAD_TIMEOUT", 10);
  }

  private Duration seconds(String name, int otherwise) throws ModelFileException {
    String value = get(name);
    if (value.isEmpty()) {
      return Duration.ofSeconds(otherwise);
    }
    double seconds = value.matches("[0-9]*\\.?[0-9]+") ? Double.parseDouble(value) : 0;
    if (seconds < 0.001) {
      throw new ModelFileException(name + "=" + value + " (expected seconds, more than 0)");
    }
    return Duration.ofMillis((long) (1000 * Math.min(seconds, MAX_TIMEOUT_SECONDS)));
  }
}
