package org.estafette.training.invitation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.data.DecodedStream;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Finds the invitation that a node was given: as text, in a file or in its environment. */
public final class GivenInvitation {
  /** The environment variable. It takes what {@code --join} takes, but only an invitation. */
  public static final String VARIABLE = "ESTAFETTE_INVITATION";

  private static final String FILE = "file:";
  private static final int MAX_FILE_BYTES = 64 * 1024;
  private static final int MAX_STARTS = 16;
  private static final int MAX_PIECES = 40;
  private static final Pattern START = Pattern.compile("(?<![A-Za-z0-9])(?i:est)[0-9]");

  private GivenInvitation() {}

  /**
   * The invitation in {@code --join} or, without that option, in the environment.
   *
   * @param join null or empty if the option was not given
   * @return empty if there is none, or if {@code join} is an address or a file of addresses
   * @throws ConfigException if the invitation is damaged; the message does not quote it
   */
  public static Optional<Invitation> find(@Nullable String join, Map<String, String> environment) {
    if (join != null && !join.isEmpty()) {
      return in(join);
    }
    String value = environment.getOrDefault(VARIABLE, "").strip();
    if (value.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          in(value)
              .orElseThrow(() ->
                  new ConfigException(
                      "it holds no invitation (expected est1…, or file:PATH of a readable file"
                          + " with one)")));
    } catch (ConfigException e) {
      throw new ConfigException(VARIABLE + ": " + e.getMessage());
    }
  }

  /** The file that {@link #find} reads for the same arguments, if any. */
  public static Optional<Path> file(String join, Map<String, String> environment) {
    String given = join.isEmpty() ? environment.getOrDefault(VARIABLE, "").strip() : join;
    String name =
        given.startsWith(FILE)
            ? given.substring(FILE.length())
            : given.endsWith(".txt") ? given : "";
    try {
      return name.isEmpty() || Invitation.looksLike(name)
          ? Optional.empty()
          : Optional.of(Path.of(name));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Whether a file has all of an invitation, be it intact or mistyped. */
  public static boolean isComplete(Path file) {
    String text = read(file);
    try {
      return inText(text).isPresent();
    } catch (ConfigException e) {
      return START
          .matcher(text)
          .results()
          .noneMatch(start -> InvitationText.isCutOff(text.substring(start.start())));
    }
  }

  private static Optional<Invitation> in(String given) {
    if (given.startsWith(FILE)) {
      return inFile(given.substring(FILE.length()));
    }
    if (Invitation.looksLike(given)) {
      return Optional.of(Invitation.parse(given));
    }
    // The option's word "file:" is easily forgotten, and the name would pass for that of a host.
    return given.endsWith(".txt") ? inFile(given) : inText(given);
  }

  private static Optional<Invitation> inFile(String name) {
    if (Invitation.looksLike(name)) {
      return Optional.of(Invitation.parse(name));
    }
    try {
      return inFile(Path.of(name));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Empty also if the file cannot be read: a file of addresses may appear later. */
  static Optional<Invitation> inFile(Path file) {
    try {
      return inText(read(file));
    } catch (ConfigException e) {
      throw new ConfigException(file + ": " + e.getMessage());
    }
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      // An invitation is ASCII, so the words around it may be in any encoding.
      byte[] head = in.readNBytes(MAX_FILE_BYTES);
      return DecodedStream.lenient(head, StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  /** The first invitation among other words, such as those of the printed line. */
  private static Optional<Invitation> inText(String text) {
    String lines = text.replaceAll("(?m)^\\s*#.*", "");
    Matcher start = START.matcher(lines);
    for (int tries = 0; tries < MAX_STARTS && start.find(); tries++) {
      List<String> words =
          List.of(lines.substring(start.start()).split("[\\s\\p{Z}]+", MAX_PIECES));
      // It may have been wrapped, so each further word may belong to it.
      for (int count = 1; count <= words.size(); count++) {
        try {
          return Optional.of(Invitation.parse(String.join("", words.subList(0, count))));
        } catch (ConfigException e) {
          // These are too few words, or too many.
        }
      }
      if (Invitation.looksLike(words.getFirst())) {
        return Optional.of(Invitation.parse(words.getFirst())); // Says what is wrong with it.
      }
    }
    return Optional.empty();
  }
}
