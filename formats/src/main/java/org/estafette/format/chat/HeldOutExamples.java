package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Chooses the examples for validation where the data has no files for that.
 *
 * <p>In a chat, the prompt is everything up to the user's last question. Records are split one by
 * one only if all have the same prompt or, without rewards, if each prompt makes up more than a
 * quarter of them.
 */
public final class HeldOutExamples {
  /**
   * The examples of one record, which are held out together.
   *
   * @param prompt as in {@link EncodedRecord}
   */
  public record Row(long prompt, List<Example> examples) {}

  private HeldOutExamples() {}

  /**
   * Holds out about a share of the records, with all records of a prompt on one side.
   *
   * @param all at least two
   * @param problems whether a prompt is held out even if it makes up much of the data. Among chats,
   *     such a prompt is a task, like "Write a poem", which the model would then never learn.
   */
  public static BitSet byPrompts(List<Row> all, double share, long seed, boolean problems) {
    Map<Long, List<Integer>> byPrompt = new LinkedHashMap<>();
    for (int row : ranked(keys(all, seed))) {
      byPrompt.computeIfAbsent(all.get(row).prompt(), _ -> new ArrayList<>(1)).add(row);
    }
    // Ranked by their first rows, the prompts with many rows would nearly always be held out.
    List<List<Integer>> prompts = new ArrayList<>(byPrompt.values());
    if (prompts.size() < all.size()) {
      long[] others = keys(prompts.stream().map(rows -> all.get(rows.getFirst())).toList(), ~seed);
      prompts = IntStream.of(ranked(others)).mapToObj(prompts::get).toList();
    }
    int wanted = wanted(all.size(), share);
    long most = Math.min(2L * wanted, all.size() - 1);
    List<Integer> chosen = new ArrayList<>();
    for (List<Integer> rows : prompts) {
      if (chosen.size() < wanted && chosen.size() + rows.size() <= most) {
        chosen.addAll(rows);
      }
    }
    if (chosen.isEmpty()) {
      chosen = Collections.min(prompts, Comparator.comparingInt(List::size));
      if (prompts.size() == 1 || (!problems && chosen.size() > all.size() / 4)) {
        return byRecords(all, share, seed);
      }
    }
    BitSet heldOut = new BitSet();
    chosen.forEach(heldOut::set);
    return heldOut;
  }

  /**
   * Holds out a share of the records, at least one. They are ranked by a hash of their tokens, so
   * that the order of the file does not matter and repeated records stay on one side.
   *
   * @param all at least two
   */
  public static BitSet byRecords(List<Row> all, double share, long seed) {
    int records = all.size();
    long[] keys = keys(all, seed);
    int[] ranked = ranked(keys);
    int wanted = wanted(records, share);
    int end = wanted;
    while (end < records && keys[ranked[end]] == keys[ranked[end - 1]]) {
      end++;
    }
    // Where most records are the same, keeping them together would hold out far too much.
    BitSet heldOut = new BitSet();
    IntStream.of(ranked)
        .limit(end <= 2L * wanted && end < records ? end : wanted)
        .forEach(heldOut::set);
    return heldOut;
  }

  /**
   * The records that would flatter a validation, since their prompts are trained on. There are none
   * if nothing else would remain, or if most prompts are tasks with many answers, like "Write a
   * poem".
   */
  public static Predicate<Row> trainedOn(List<Row> training, List<Row> validation) {
    Set<Long> prompts = training.stream().map(Row::prompt).collect(Collectors.toSet());
    Predicate<Row> asked = row -> prompts.contains(row.prompt());
    List<Row> shared = validation.stream().filter(asked).toList();
    if (2 * shared.size() <= validation.size()) {
      return asked;
    }
    Set<Long> examples = LongStream.of(keys(training, 0)).boxed().collect(Collectors.toSet());
    boolean copies = LongStream.of(keys(shared, 0)).allMatch(examples::contains);
    return copies && shared.size() < validation.size() ? asked : _ -> false;
  }

  private static int wanted(int records, double share) {
    return Math.clamp(Math.round(share * records), 1, records - 1);
  }

  private static long[] keys(List<Row> all, long seed) {
    return all.stream().mapToLong(row -> key(row.examples().getFirst(), seed)).toArray();
  }

  private static int[] ranked(long[] keys) {
    return IntStream.range(0, keys.length)
        .boxed()
        .sorted(Comparator.comparingLong(i -> keys[i]))
        .mapToInt(i -> i)
        .toArray();
  }

  /** A hash of the tokens. */
  public static long key(Example example, long seed) {
    long key = CounterRandom.key(seed, CounterRandom.key("held-out examples"));
    for (int i = 0; i < example.length(); i++) {
      key = CounterRandom.key(key, example.token(i));
    }
    return key;
  }
}
