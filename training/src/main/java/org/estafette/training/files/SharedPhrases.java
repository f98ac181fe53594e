package org.estafette.training.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.estafette.format.download.Retries;

/**
 * Estimates how much a node's files have in common with the run's. The coordinator publishes the
 * hashes of some phrases, and the node looks for them. The phrases come from what any node is
 * served, so they tell it nothing about the rest of the files.
 *
 * <p>A phrase is a sequence of letters and digits. Everything between them is left out, since
 * editors, systems and JSON change that.
 */
final class SharedPhrases {
  /** The passages from which phrases are taken. */
  static final int PASSAGES = 128;

  /** The first node would wait too long for more to be searched. */
  private static final long MAX_BYTES = 1L << 29;

  private static final int LETTERS = 32;
  private static final int STRIDE = 4;
  private static final int MOST = 1024;
  private static final int PASSAGE_BYTES = 512;
  private static final long BASE = 0x9E3779B97F4A7C15L;
  private static final long OF_OLDEST = LongStream.range(0, LETTERS).reduce(1, (p, _) -> p * BASE);
  private static final int FILTER_BITS = 20;

  /** A smaller share of the phrases may be mere headers, and says nothing about the rest. */
  private static final double LEAST_SHARE = 0.1;

  private final LongConsumer phrases;
  private final char[] latest = new char[LETTERS];
  private long letters;
  private long hash;

  /** The characters of an escape of JSON that have been read; 0 outside of one. */
  private int escaped;

  private int code;

  private SharedPhrases(LongConsumer phrases) {
    this.phrases = phrases;
  }

  /**
   * At the coordinator: the phrases of some passages that these files have exactly once. Those that
   * they repeat may be in any data of that kind.
   */
  static List<Long> of(List<String> passages, LocalFiles files) throws IOException {
    if (files.bytes() > MAX_BYTES) {
      return List.of();
    }
    List<Long> candidates = new ArrayList<>();
    for (String passage : passages) {
      List<Long> all = new ArrayList<>();
      passage.chars().forEach(new SharedPhrases(all::add)::add);
      for (int i = 0; i < all.size(); i += STRIDE) {
        candidates.add(all.get(i));
      }
    }
    Map<Long, Integer> counts = count(candidates, files, _ -> {});
    // Their hashes mix them, so those that are kept come from all passages.
    return candidates.stream()
        .filter(phrase -> counts.getOrDefault(phrase, 0) == 1)
        .distinct()
        .sorted()
        .limit(MOST)
        .toList();
  }

  /** Passages of files that are served as they are. */
  static List<String> passages(LocalFiles files) throws IOException {
    List<String> passages = new ArrayList<>();
    long stride = Math.max(PASSAGE_BYTES, files.bytes() / PASSAGES);
    long at = 0;
    for (LocalFiles.File file : files.files()) {
      for (; at < file.version().size(); at += stride) {
        try (InputStream in = Files.newInputStream(file.path())) {
          in.skipNBytes(at);
          passages.add(new String(in.readNBytes(PASSAGE_BYTES), StandardCharsets.UTF_8));
        }
      }
      at -= file.version().size();
    }
    return passages;
  }

  /**
   * At a node: the share of the run's phrases that its files have too.
   *
   * @param progress is told of the bytes that are done
   */
  static double share(List<Long> phrases, LocalFiles own, LongConsumer progress)
      throws IOException {
    long found = count(phrases, own, progress).values().stream().filter(n -> n > 0).count();
    double share = (double) found / Math.max(1, phrases.size());
    return share < LEAST_SHARE ? 0 : share;
  }

  private static Map<Long, Integer> count(
      Collection<Long> phrases, LocalFiles files, LongConsumer progress) throws IOException {
    Map<Long, Integer> counts = new HashMap<>();
    BitSet possible = new BitSet(1 << FILTER_BITS); // It spares most lookups.
    for (long phrase : phrases) {
      counts.put(phrase, 0);
      possible.set((int) (phrase >>> -FILTER_BITS));
    }
    SharedPhrases text =
        new SharedPhrases(phrase -> {
          if (possible.get((int) (phrase >>> -FILTER_BITS))) {
            counts.computeIfPresent(phrase, (_, n) -> n + 1);
          }
        });
    char[] buffer = new char[1 << 16];
    for (LocalFiles.File file : phrases.isEmpty() ? List.<LocalFiles.File>of() : files.files()) {
      try (Reader in =
          new InputStreamReader(Files.newInputStream(file.path()), StandardCharsets.UTF_8)) {
        for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
          Retries.checkInterrupt();
          for (int i = 0; i < count; i++) {
            text.add(buffer[i]);
          }
          progress.accept(count);
        }
      }
    }
    return counts;
  }

  private void add(int c) {
    if (escaped == 0 && c != '\\') {
      addUnescaped((char) c);
    } else if (escaped == 1 && c != 'u') {
      escaped = 0;
    } else if (++escaped > 2) {
      code = code << 4 | (Character.digit(c, 16) & 0xF);
      if (escaped == 6) {
        escaped = 0;
        addUnescaped((char) code);
      }
    }
  }

  private void addUnescaped(char c) {
    if (Character.isLetterOrDigit(c)) {
      int oldest = (int) (letters++ % LETTERS);
      hash = (hash + c - latest[oldest] * OF_OLDEST) * BASE;
      latest[oldest] = c;
      if (letters >= LETTERS) {
        phrases.accept(hash);
      }
    }
  }
}
