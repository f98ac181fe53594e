package org.estafette.training.config.setting;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Set;
import java.util.regex.Pattern;
import org.estafette.algorithm.data.DecodedStream;

/**
 * Recognises invitations, tokens and keys by their form, also damaged ones. Errors and logs pass
 * through {@link #hidden} as they are written, since libraries quote their input too.
 */
public final class Secrets {
  /** The names of the files in which Estafette keeps secrets. */
  public static final Set<String> FILES =
      Set.of(
          "tls.key",
          "ca.key",
          "channel.key",
          "management.password",
          "management.token",
          "invitation.txt");

  private static final String HIDDEN = "(hidden)";
  private static final int MAX_FILE_BYTES = 8192;

  /** With all up to the next space, since a stray character may have got into it. */
  private static final Pattern INVITATION =
      Pattern.compile("(?<!\\p{Alnum})(?i:est)\\d(\\p{Alnum}{20,})\\S*");

  /** A token of the Hub, a private key in PEM, or a channel key. */
  private static final Pattern KEY =
      Pattern.compile(
          "\\bhf_\\p{Alnum}{30,}"
              + "|-----BEGIN[^-]{1,20}PRIVATE[^-]{1,4}KEY-----[^-]*"
              + "|(?<![\\w+/.-])[\\p{Alnum}+/]{43}=(?![\\w/])");

  /** The token in the dashboard's address. */
  private static final Pattern TOKEN = Pattern.compile("([?&]token=)[\\w-]{12,}");

  /** Messages explain the form of a proxy's address with the word "password". */
  private static final Pattern LOGIN = Pattern.compile("(://[^\\s:/@]*:)(?!password@)[^\\s/]+@");

  /**
   * May be a piece of a secret. Folders and the classes of transformers can look just as random.
   */
  private static final Pattern PIECE =
      Pattern.compile("(?<!\\p{Alnum})\\p{Alnum}{24,}+(?<!CausalLM)(?!/)");

  /** The form of the management's password. Names of that length have shorter parts. */
  private static final Pattern PASSWORD =
      Pattern.compile(
          "(?<![\\w-])(?=[\\w-]{0,12}\\p{Alnum}{12})[\\w-]{24}(?<!CausalLM)(?![\\w/-])");

  private Secrets() {}

  /** The text without whatever may be a secret, or a piece of one. */
  public static String hidden(String text) {
    String shown =
        INVITATION.matcher(text).replaceAll(m -> isInvitation(m.group(1)) ? "est1…" : "$0");
    shown = KEY.matcher(shown).replaceAll(HIDDEN);
    shown = TOKEN.matcher(shown).replaceAll("$1" + HIDDEN);
    shown = LOGIN.matcher(shown).replaceAll("$1" + HIDDEN + "@");
    shown = PASSWORD.matcher(shown).replaceAll(m -> isRandom(m.group()) ? HIDDEN : "$0");
    return PIECE.matcher(shown).replaceAll(m -> isRandom(m.group()) ? HIDDEN : "$0");
  }

  /** Whether a text has a secret so surely that it can be refused. */
  public static boolean areIn(String text) {
    boolean lacksPrefix = text.matches("\\p{Alnum}{80,1000}") && isRandom(text);
    return hasInvitation(text) || lacksPrefix || KEY.matcher(text).find();
  }

  /** Whether a file is there to keep a secret. Data that merely mentions one is not. */
  public static boolean areIn(File file) {
    if (!file.isFile() || file.length() > MAX_FILE_BYTES) {
      return false;
    }
    String text;
    try {
      // A secret is ASCII, and must be found even in a file that cannot be decoded.
      byte[] content = Files.readAllBytes(file.toPath());
      text = DecodedStream.lenient(content, StandardCharsets.UTF_8).replace("\0", "").strip();
    } catch (IOException e) {
      return false; // Whoever needs the file says why it cannot be read.
    }
    boolean oneWord = text.matches("[\\w+/=-]+");
    return KEY.matcher(text).lookingAt()
        || (oneWord && FILES.contains(file.getName()))
        || (oneWord && text.length() >= 24 && text.length() <= 1000 && isRandom(text))
        || (file.getName().equals("pairing.json") && hasInvitation(text));
  }

  public static boolean hasInvitation(String text) {
    return INVITATION.matcher(text).results().anyMatch(m -> isInvitation(m.group(1)));
  }

  private static boolean isInvitation(String afterPrefix) {
    return afterPrefix.length() >= 60 || isRandom(afterPrefix);
  }

  /** Names consist mostly of words, and digests have letters of one case. */
  private static boolean isRandom(String word) {
    long small = word.chars().filter(Character::isLowerCase).count();
    long capital = word.chars().filter(Character::isUpperCase).count();
    int outsideWords = word.replaceAll("[A-Z]?[a-z]{2,}", "").length();
    return small >= 2 && capital >= 2 && 4 * outsideWords > word.length();
  }
}
