package org.estafette.format.tokenizer;

import static java.util.stream.Collectors.joining;

import java.text.Normalizer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Encodes a text word by word and caches the results. Text is repetitive, so this is many times
 * faster than the library, which is called only for new words.
 *
 * <p>A word starts at a space that follows a non-space, or at punctuation that follows a letter. If
 * no token spans such a boundary ({@link TokenizerJson}), the two sides can be encoded
 * independently.
 */
final class WordCache {
  /** Each cached word takes about 100 bytes. */
  private static final int MAX_WORDS = 1 << 18;

  private static final int MAX_LENGTH = 64;

  /** Prepended to a word, so that it is not encoded as the start of a text. */
  private static final String PREFIX = "a";

  private final NativeTokenizer tokenizer;
  private final List<String> special;

  /** The last characters of all special tokens. */
  private final String ends;

  private final int prefixTokens;
  private final boolean endsAnywhere;

  /** Characters that start a word when they follow a letter. */
  private final boolean[] punctuation = new boolean[0x7F];

  private final ConcurrentHashMap<String, int[]> cache = new ConcurrentHashMap<>();

  /**
   * @param special the special tokens; text after one is encoded like the start of a text
   * @param atPunctuation whether punctuation after a letter also starts a word
   * @param endsAnywhere whether a word may end with a character that the tokenizer rewrites, which
   *     can give other tokens than the library's
   */
  WordCache(
      NativeTokenizer tokenizer,
      Collection<String> special,
      boolean atPunctuation,
      boolean endsAnywhere) {
    this.endsAnywhere = endsAnywhere;
    this.tokenizer = tokenizer;
    this.special = List.copyOf(special);
    this.ends = special.stream().map(t -> t.substring(t.length() - 1)).collect(joining());
    this.prefixTokens = tokenizer.encode(PREFIX, false).length;
    for (char c = 0; c < punctuation.length; c++) {
      String mark = String.valueOf(c);
      // Special tokens stay whole.
      punctuation[c] =
          atPunctuation && isPunctuation(c) && special.stream().noneMatch(t -> t.contains(mark));
    }
  }

  /** Whether a text contains a word boundary, either at punctuation or at a space. */
  static boolean containsBoundary(String text, boolean punctuation) {
    for (int at = 1; at < text.length(); at++) {
      char c = text.charAt(at);
      if (punctuation
          ? isPunctuation(c) && Character.isLetter(text.charAt(at - 1))
          : begins(text, at)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isPunctuation(char c) {
    return c < 0x7F && c != ' ' && !Character.isLetterOrDigit(c);
  }

  private static boolean begins(String text, int at) {
    return text.charAt(at) == ' ' && !isSpace(text.charAt(at - 1));
  }

  /** Start of the next word after {@code from}, or the end of the text. */
  private int next(String text, int from) {
    for (int at = from + 1; at < text.length(); at++) {
      char c = text.charAt(at);
      if (c < punctuation.length
          && (punctuation[c] ? Character.isLetter(text.charAt(at - 1)) : begins(text, at))
          && (endsAnywhere || !mayBeRewritten(text.charAt(at - 1)))) {
        return at;
      }
    }
    return text.length();
  }

  /** SentencePiece reads U+2581 as a space, and a normalizer may turn a letter into a mark. */
  private static boolean mayBeRewritten(char c) {
    return c > 0x7F
        && (c == '\u2581' || !Normalizer.isNormalized(String.valueOf(c), Normalizer.Form.NFKC));
  }

  /** U+FFFD may be part of a multi-byte space. */
  private static boolean isSpace(char c) {
    return c == ' '
        || Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || c == '\u0085'
        || c == '\uFFFD';
  }

  int[] encode(String text) {
    int from = end(text, 0);
    int[] tokens = tokenizer.encode(text.substring(0, from), false);
    int count = tokens.length;
    tokens = Arrays.copyOf(tokens, count + text.length() / 3 + 16);
    while (from < text.length()) {
      int to = end(text, from);
      int[] word = word(text.substring(from, to));
      if (count + word.length > tokens.length) {
        tokens = Arrays.copyOf(tokens, 2 * tokens.length + word.length);
      }
      System.arraycopy(word, 0, tokens, count, word.length);
      count += word.length;
      from = to;
    }
    return Arrays.copyOf(tokens, count);
  }

  /** The end of a word. Never directly after a special token, where a new text starts. */
  private int end(String text, int from) {
    int to = next(text, from);
    while (to < text.length() && endsWithSpecialToken(text, to)) {
      to = next(text, to);
    }
    return to;
  }

  private boolean endsWithSpecialToken(String text, int to) {
    if (ends.indexOf(text.charAt(to - 1)) < 0) {
      return false;
    }
    for (String token : special) {
      if (text.startsWith(token, to - token.length())) {
        return true;
      }
    }
    return false;
  }

  private int[] word(String word) {
    int[] tokens = cache.get(word);
    if (tokens == null) {
      int[] all = tokenizer.encode(PREFIX + word, false);
      tokens = Arrays.copyOfRange(all, prefixTokens, all.length);
      if (word.length() <= MAX_LENGTH && cache.size() < MAX_WORDS) {
        cache.put(word, tokens);
      }
    }
    return tokens;
  }
}
