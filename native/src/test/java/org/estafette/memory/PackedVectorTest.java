package org.estafette.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Work on the packed form gives the same bits as work on the decoded vector. */
final class PackedVectorTest {
  /** Several pieces for the threads, and a short last block. */
  private static final int LENGTH = 37 * Blocks.SIZE + 48;

  private static Float32Vector random(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Float32Vector vector = Float32Vector.allocate(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      vector.set(i, random.nextGaussian());
    }
    return vector;
  }

  private static PackedVector empty(Blocks blocks, int bits) {
    return new PackedVector(
        blocks, bits, Arena.ofAuto().allocate(PackedVector.bytes(blocks, bits)));
  }

  private static Float32Vector decoded(PackedVector packed) {
    Float32Vector values = random(99);
    packed.decode(values);
    return values;
  }

  private static void assertSame(Float32Vector actual, Float32Vector expected) {
    assertThat(actual.segment().mismatch(expected.segment())).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 4", "2, 3", "4, 1", "8, 4"})
  void whatIsNotSentShouldStayInTheError(int bits, int fragments) {
    PackedVector packed = empty(Blocks.of(LENGTH).fragment(fragments - 1, fragments), bits);
    Float32Vector error = random(3);

    assertThat(packed.encode(random(1), random(2), error)).isTrue();
    assertThat(packed.holdBack(random(1), random(2), error)).isTrue();

    Float32Vector expected = Float32Vector.allocate(LENGTH);
    expected.difference(random(1), random(2));
    expected.axpy(1, random(3));
    double before = expected.squaredNorm();
    expected.axpy(-1, decoded(packed));
    assertSame(error, expected);
    assertThat(error.squaredNorm()).isLessThan(before * (1 - 0.5 / fragments));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 4", "2, 3", "4, 1", "8, 4"})
  void readingAndAddingShouldMatchTheDecodedVector(int bits, int fragments) {
    List<PackedVector> terms = new ArrayList<>();
    double[] factors = {0.3, -1, 0.7};
    Float32Vector expected = random(7);
    for (int j = 0; j < factors.length; j++) {
      // The first two have the same blocks, and so share a pass.
      PackedVector term = empty(Blocks.of(LENGTH).fragment(j / 2 % fragments, fragments), bits);
      term.encode(random(j), null, null);
      Float32Vector values = decoded(term);
      assertThat(term.squaredNorm()).isCloseTo(values.squaredNorm(), withinPercentage(1e-8));
      for (int i = 0; i < LENGTH; i += 43) {
        assertThat(term.get(i)).isEqualTo(values.get(i));
      }
      expected.axpy(factors[j], values);
      terms.add(term);
    }

    Float32Vector x = random(7);
    PackedVector.addAll(x, terms, factors);

    assertSame(x, expected);
  }

  @Test
  void aSenderShouldKnowExactlyWhatItsReceiverHas() {
    PackedVector packed = empty(Blocks.of(LENGTH).fragment(1, 4), 1);
    Float32Vector known = random(1);
    Float32Vector receiver = random(1);

    packed.approach(random(2), known);
    packed.addTo(receiver, 1);

    assertSame(receiver, known);
    assertThat(known.get(Blocks.SIZE)).isNotEqualTo(random(1).get(Blocks.SIZE));
  }

  @Test
  void onlyNanInItsOwnBlocksShouldSpoilIt() {
    Float32Vector values = random(1);
    values.set(Blocks.SIZE + 5, Double.NaN);

    assertThat(empty(Blocks.of(LENGTH).fragment(0, 4), 1).encode(values, null, null)).isTrue();
    assertThat(empty(Blocks.of(LENGTH).fragment(1, 4), 1).encode(values, null, null)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 3", "1, 4, 5", "2, 2, 17", "4, 1, 50"})
  void slicesShouldDecodeToThePartsOfTheWhole(int bits, int fragments, int slices) {
    Blocks blocks = Blocks.of(LENGTH).fragment(fragments - 1, fragments);
    PackedVector packed = empty(blocks, bits);
    packed.encode(random(1), null, null);
    Float32Vector joined = random(2);

    for (int slice = 0; slice < slices; slice++) {
      packed.slice(slice, slices).decode(blocks.cut(joined, slice, slices));
    }
    assertSame(joined, decoded(packed));

    packed.slice(1, slices).clear();
    blocks.cut(joined, 1, slices).fill(0);
    joined.axpy(-1, decoded(packed));
    assertThat(joined.squaredNorm()).isZero();
  }
}
