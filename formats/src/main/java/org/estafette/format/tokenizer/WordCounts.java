package org.estafette.format.tokenizer;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts the words of texts, as GPT-2 splits them. Several threads may add texts. */
public final class WordCounts {
  private static final Pattern WORD =
      Pattern.compile(
          "'(?:[sdmt]|ll|ve|re)| ?\\p{L}+| ?\\p{N}+| ?[^\\s\\p{L}\\p{N}]+|\\s+(?!\\S)|\\s+",
          Pattern.UNICODE_CHARACTER_CLASS);

  /** Longer words, such as lines of dashes, say nothing about a language. */
  private static final int MAX_LENGTH = 64;

  /** Above this many, words that occurred only once are dropped. */
  private static final int MAX_WORDS = 5_000_000;

  private final ConcurrentHashMap<String, LongAdder> counts = new ConcurrentHashMap<>();
  private final LongAdder bytes = new LongAdder();

  public void add(String text) {
    Map<String, long[]> local = new HashMap<>();
    Matcher words = WORD.matcher(text);
    while (words.find()) {
      if (words.end() - words.start() <= MAX_LENGTH) {
        local.computeIfAbsent(words.group(), word -> new long[1])[0]++;
      }
    }
    if (counts.size() > MAX_WORDS) {
      counts.values().removeIf(count -> count.sum() <= 1);
    }
    local.forEach(
        (word, count) -> counts.computeIfAbsent(word, w -> new LongAdder()).add(count[0]));
    bytes.add(text.getBytes(StandardCharsets.UTF_8).length);
  }

  /** Bytes of all texts in UTF-8. */
  public long bytes() {
    return bytes.sum();
  }

  Map<String, Long> counts() {
    Map<String, Long> all = new HashMap<>();
    counts.forEach((word, count) -> all.put(word, count.sum()));
    return all;
  }
}
