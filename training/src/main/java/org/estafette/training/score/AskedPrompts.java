package org.estafette.training.score;

import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The different prompts among held-out records. A model answers each of them once. */
final class AskedPrompts {
  /** The golden ratio in 32 bits. The numbers with its smallest multiples are evenly spread. */
  private static final int GOLDEN = 0x9E3779B9;

  private final List<Answer> records;
  private final int available;

  /** The indices of the records of each prompt that is asked. */
  private final List<List<Integer>> asked;

  /**
   * The prompts for a smaller {@code most} are the first of those for a larger one. They are spread
   * over the data, because files are often sorted by topic.
   *
   * @param records each with its expected answer
   */
  AskedPrompts(List<Answer> records, int most) {
    Map<IntBuffer, List<Integer>> byPrompt = new LinkedHashMap<>();
    for (int i = 0; i < records.size(); i++) {
      byPrompt
          .computeIfAbsent(
              IntBuffer.wrap(records.get(i).question().prompt()), _ -> new ArrayList<>(1))
          .add(i);
    }
    List<List<Integer>> all = List.copyOf(byPrompt.values());
    this.records = records;
    this.available = all.size();
    this.asked =
        IntStream.range(0, available)
            .boxed()
            .sorted(Comparator.comparingLong(i -> Integer.toUnsignedLong(i * GOLDEN)))
            .limit(most)
            .map(all::get)
            .toList();
  }

  /** The number of different prompts, whether they are asked or not. */
  int available() {
    return available;
  }

  /** The records of the prompts that are asked. */
  Stream<Answer> records() {
    return asked.stream().flatMap(List::stream).map(records::get);
  }

  /** For each prompt, the record whose answer needs the most room. */
  List<Answer> longest() {
    return asked.stream()
        .map(rows ->
            rows.stream()
                .map(records::get)
                .max(Comparator.comparingInt(each -> each.tokens().length))
                .orElseThrow())
        .toList();
  }

  /**
   * Holds the answer to each prompt against all of its records.
   *
   * @param answers in the order of {@link #longest}
   */
  Marked mark(List<Answer> answers, Function<List<Answer>, Marked> judge) {
    Map<Integer, Answer> byRecord = new TreeMap<>();
    for (int i = 0; i < answers.size(); i++) {
      Answer given = answers.get(i);
      for (int row : asked.get(i)) {
        Answer right = records.get(row);
        Answer held =
            new Answer(
                right.question(), right.expected(), given.written(), given.tokens(), given.ended());
        byRecord.put(row, held);
      }
    }
    List<Integer> order = List.copyOf(byRecord.keySet());
    List<int[]> prompts =
        asked.stream()
            .limit(answers.size())
            .map(rows ->
                rows.stream().mapToInt(row -> Collections.binarySearch(order, row)).toArray())
            .toList();
    return judge.apply(List.copyOf(byRecord.values())).byPrompt(prompts);
  }
}
