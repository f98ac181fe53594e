package org.estafette.training.feature.stages;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Example;
import org.junit.jupiter.api.Test;

class DealtExamplesTest {
  private static final int CONTEXT = 100;

  /** Sequences of examples with these lengths; each example repeats a token of its own. */
  private static Batch.Tokens packed(int[]... sequences) {
    Batch.Tokens batch = Batch.Tokens.of(sequences.length, CONTEXT);
    Arrays.fill(batch.targets(), Batch.Tokens.PADDING);
    int token = 0;
    for (int s = 0; s < sequences.length; s++) {
      int at = s * CONTEXT;
      for (int length : sequences[s]) {
        int[] tokens = new int[length];
        Arrays.fill(tokens, ++token);
        BitSet counted = new BitSet();
        counted.set(length / 2, length);
        new Example(tokens, counted).copyTo(batch, at);
        at += length;
      }
    }
    return batch;
  }

  private static Batch.Tokens dealt(Batch.Tokens packed, int sequences, int length) {
    Batch.Tokens into = Batch.Tokens.of(sequences, length);
    new DealtExamples((_, _, _) -> {}, packed).fill(into, 0, 0);
    return into;
  }

  /** Inputs and targets of each example; one that crossed into the next sequence would be cut. */
  private static List<List<Integer>> examples(Batch.Tokens batch) {
    List<List<Integer>> examples = new ArrayList<>();
    List<Integer> example = new ArrayList<>();
    for (int i = 0; i < batch.tokens(); i++) {
      if (i % batch.length() == 0) {
        example = new ArrayList<>();
      }
      if (batch.targets()[i] != Batch.Tokens.PADDING) {
        example.addAll(List.of(batch.inputs()[i], batch.targets()[i]));
      }
      if (batch.targets()[i] == Batch.Tokens.END) {
        examples.add(example);
        example = new ArrayList<>();
      }
    }
    return examples;
  }

  @Test
  void everyExampleStaysWholeInSequencesOfTheStatedLength() {
    Random random = new Random(35);
    for (int trial = 0; trial < 2000; trial++) {
      int longest = 2 + random.nextInt(CONTEXT - 1);
      int[][] sequences = new int[1 + random.nextInt(4)][];
      for (int s = 0; s < sequences.length; s++) {
        int[] room = {CONTEXT};
        sequences[s] =
            random.ints(2, longest + 1).takeWhile(length -> (room[0] -= length) >= 0).toArray();
      }
      Batch.Tokens packed = packed(sequences);
      int count = sequences.length + 1 + random.nextInt(8);
      long length = Math.min(CONTEXT, DealtExamples.length(packed.tokens(), longest, count));
      assertThat(examples(dealt(packed, count, (int) length)))
          .as("trial %d", trial)
          .containsExactlyInAnyOrderElementsOf(examples(packed));
    }
  }

  @Test
  void theSequencesAreAboutEquallyFull() {
    Batch.Tokens dealt = dealt(packed(new int[] {10, 40, 20, 30}, new int[] {20}), 3, CONTEXT);
    for (int s = 0; s < 3; s++) {
      assertThat(Arrays.copyOfRange(dealt.targets(), s * CONTEXT + 39, s * CONTEXT + 41))
          .containsExactly(Batch.Tokens.END, Batch.Tokens.PADDING);
    }
  }

  @Test
  void aStepThatDoesNotFitWhenDealtStaysAsItWasPacked() {
    int[] halves = {50, 50};
    int[] thirds = {34, 33, 33};
    Batch.Tokens packed = packed(halves, thirds);
    assertThat(dealt(packed, 2, CONTEXT).inputs()).isEqualTo(packed.inputs());
  }
}
