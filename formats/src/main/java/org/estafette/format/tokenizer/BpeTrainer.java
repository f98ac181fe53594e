package org.estafette.format.tokenizer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.tokenizer.ByteLevel;
import org.estafette.format.IndentedJson;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Trains a byte-level BPE vocabulary (Sennrich, Haddow, Birch 2016), as GPT-2 does: starting from
 * the 256 bytes, it repeatedly merges the most frequent adjacent pair within words into a new
 * token.
 */
public final class BpeTrainer {
  private static final int BYTES = 256;

  /** Rarer pairs are not merged. */
  private static final long MIN_COUNT = 2;

  /**
   * Two adjacent tokens.
   *
   * @param count how often the pair occurs
   */
  private record Pair(int left, int right, long count) {
    /** Most frequent first; ties go to the older tokens. */
    static final Comparator<Pair> ORDER =
        Comparator.comparingLong(Pair::count)
            .reversed()
            .thenComparingInt(Pair::left)
            .thenComparingInt(Pair::right);

    long key() {
      return key(left, right);
    }

    static long key(int left, int right) {
      return (long) left << 32 | right;
    }
  }

  private final List<int[]> words = new ArrayList<>();
  private final List<Long> frequencies = new ArrayList<>();
  private final Map<Long, Long> counts = new HashMap<>();

  /** The words that contain each pair; may include stale entries. */
  private final Map<Long, List<Integer>> wordsByPair = new HashMap<>();

  private final PriorityQueue<Pair> queue = new PriorityQueue<>(Pair.ORDER);
  private final List<String> tokens = new ArrayList<>();
  private final ArrayNode merges;

  private BpeTrainer(Map<String, Long> counted) {
    this.merges = new ObjectMapper().createArrayNode();
    for (int b = 0; b < BYTES; b++) {
      tokens.add(String.valueOf(ByteLevel.letter(b)));
    }
    // Sorted, so that the same text gives the same tokenizer.
    for (Map.Entry<String, Long> word : new TreeMap<>(counted).entrySet()) {
      byte[] bytes = word.getKey().getBytes(StandardCharsets.UTF_8);
      int[] ids = new int[bytes.length];
      Arrays.setAll(ids, i -> Byte.toUnsignedInt(bytes[i]));
      words.add(ids);
      frequencies.add(word.getValue());
      count(words.size() - 1, 1);
      indexPairs(words.size() - 1, -1, new HashSet<>());
    }
    counts.forEach((pair, count) -> queue.add(pair(pair, count)));
  }

  /**
   * Makes the files of a tokenizer.
   *
   * @param size vocabulary size, including the 256 bytes and the EOS token; not reached if the text
   *     is too small
   * @throws IllegalArgumentException if the size is too small
   */
  public static Map<String, byte[]> train(WordCounts text, int size) {
    Require.argument(
        size > BYTES + 1, "size=%s (expected more than 257: 256 bytes and the EOS token)", size);
    BpeTrainer trainer = new BpeTrainer(text.counts());
    while (trainer.tokens.size() < size - 1 && trainer.merge()) {}
    return trainer.files();
  }

  private static Pair pair(long key, long count) {
    return new Pair((int) (key >>> 32), (int) key, count);
  }

  /** Adds a word's pairs to the counts (sign 1) or subtracts them (sign −1). */
  private void count(int word, int sign) {
    int[] ids = words.get(word);
    for (int i = 0; i + 1 < ids.length; i++) {
      counts.merge(Pair.key(ids[i], ids[i + 1]), sign * frequencies.get(word), Long::sum);
    }
  }

  /**
   * Records which pairs a word contains.
   *
   * @param newToken only pairs with this token are recorded; −1 for all
   * @param found receives these pairs
   */
  private void indexPairs(int word, int newToken, Set<Long> found) {
    int[] ids = words.get(word);
    for (int i = 0; i + 1 < ids.length; i++) {
      if (newToken < 0 || ids[i] == newToken || ids[i + 1] == newToken) {
        long pair = Pair.key(ids[i], ids[i + 1]);
        wordsByPair.computeIfAbsent(pair, k -> new ArrayList<>()).add(word);
        found.add(pair);
      }
    }
  }

  /** Makes a token of the most frequent pair; false if there is none. */
  private boolean merge() {
    Pair best = mostFrequent();
    if (best == null || best.count() < MIN_COUNT) {
      return false;
    }
    int token = tokens.size();
    merges.add(tokens.get(best.left()) + " " + tokens.get(best.right()));
    tokens.add(tokens.get(best.left()) + tokens.get(best.right()));
    Set<Long> fresh = new HashSet<>();
    for (int word : Objects.requireNonNull(wordsByPair.remove(best.key()))) {
      int[] joined = joined(words.get(word), best, token);
      if (joined.length < words.get(word).length) {
        count(word, -1);
        words.set(word, joined);
        count(word, 1);
        indexPairs(word, token, fresh);
      }
    }
    counts.remove(best.key());
    for (long pair : fresh) {
      queue.add(pair(pair, Objects.requireNonNull(counts.get(pair))));
    }
    return true;
  }

  /** Queued counts may be stale, but only too high, so such pairs are queued again. */
  private @Nullable Pair mostFrequent() {
    Pair best = queue.poll();
    while (best != null && best.count() != counts.getOrDefault(best.key(), 0L)) {
      long count = counts.getOrDefault(best.key(), 0L);
      if (count > 0) {
        queue.add(pair(best.key(), count));
      }
      best = queue.poll();
    }
    return best;
  }

  private static int[] joined(int[] word, Pair pair, int token) {
    int[] joined = new int[word.length];
    int length = 0;
    for (int i = 0; i < word.length; i++) {
      boolean both = i + 1 < word.length && word[i] == pair.left() && word[i + 1] == pair.right();
      joined[length++] = both ? token : word[i];
      i += both ? 1 : 0;
    }
    return Arrays.copyOf(joined, length);
  }

  private Map<String, byte[]> files() {
    ObjectMapper json = new ObjectMapper();
    ObjectNode vocabulary = json.createObjectNode();
    for (String token : tokens) {
      vocabulary.put(token, vocabulary.size());
    }
    ObjectNode special = json.createObjectNode().put(Gpt2Files.END, tokens.size());
    vocabulary.setAll(special);
    ObjectNode config =
        json.createObjectNode()
            .put("tokenizer_class", "PreTrainedTokenizerFast")
            .put("bos_token", Gpt2Files.END)
            .put("eos_token", Gpt2Files.END)
            .put("clean_up_tokenization_spaces", false);
    TokenizerClass.nameInputs(config);
    try {
      return Map.of(
          "tokenizer.json",
          Gpt2Files.json(vocabulary, merges, special),
          "tokenizer_config.json",
          json.writer(IndentedJson.printer()).writeValueAsBytes(config));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize the tokenizer", e);
    }
  }
}
