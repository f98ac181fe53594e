package org.estafette.algorithm.privacy.masks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

class MasksTest {
  private static final int LENGTH = 4000;
  private static final int WORKERS = 5;

  private final Masks masks = new Masks(1);

  private static byte[] secret(int worker) {
    byte[] secret = new byte[MaskKeys.BYTES];
    for (int i = 0; i < secret.length; i++) {
      secret[i] = (byte) CounterRandom.bits(worker, i);
    }
    return secret;
  }

  private static Float32Vector push(int worker) {
    Float32Vector push = Float32Vector.allocate(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      push.set(i, 0.1 * CounterRandom.gaussian(100 + worker, i));
    }
    return push;
  }

  /** RFC 7748, section 6.1. */
  @Test
  void aPublicKeyShouldMatchTheRfcTestVector() {
    HexFormat hex = HexFormat.of();
    MaskKeys alice =
        new MaskKeys(
            hex.parseHex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"));
    assertThat(hex.formatHex(alice.publicKey()))
        .isEqualTo("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
  }

  @Test
  void twoWorkersShouldShareASeedThatChangesWithTheRound() {
    MaskKeys one = new MaskKeys(secret(1));
    MaskKeys two = new MaskKeys(secret(2));
    assertThat(one.shared(two.publicKey(), 1, 7)).isEqualTo(two.shared(one.publicKey(), 1, 7));
    assertThat(one.shared(two.publicKey(), 1, 8)).isNotEqualTo(one.shared(two.publicKey(), 1, 7));
    assertThat(one.own(1, 7)).isNotEqualTo(two.own(1, 7));
  }

  @Test
  void masksShouldHideAPushAndCancelInTheSum() {
    List<MaskKeys> keys = new ArrayList<>();
    for (int w = 0; w < WORKERS; w++) {
      keys.add(new MaskKeys(secret(w)));
    }
    Float32Vector sum = Float32Vector.allocate(LENGTH);
    Float32Vector mean = Float32Vector.allocate(LENGTH);
    for (int w = 0; w < WORKERS; w++) {
      Float32Vector push = push(w);
      mean.axpy(1.0 / WORKERS, push);
      masks.encode(push, WORKERS, Double.POSITIVE_INFINITY, secret(50 + w));
      for (int other = 0; other < WORKERS; other++) {
        if (other != w) {
          masks.mask(push, keys.get(w).shared(keys.get(other).publicKey(), 1, 1), w < other);
        }
      }
      assertThat(correlation(push, push(w))).isCloseTo(0, within(0.06));
      masks.add(sum, push);
    }
    masks.decode(sum, WORKERS, WORKERS);
    for (int i = 0; i < LENGTH; i++) {
      assertThat(sum.get(i)).isCloseTo(mean.get(i), within(1e-6));
    }
  }

  /** With 4,000 workers the grid is so coarse that rounding alone adds 8 % to the norm. */
  @Test
  void aRoundedPushShouldNeverBeLongerThanTheClip() {
    for (int workers : new int[] {5, 4000}) {
      for (int w = 0; w < 10; w++) {
        Float32Vector push = push(w);
        masks.encode(push, workers, 0.03, secret(w));
        masks.decode(push, workers, 1);
        assertThat(Math.sqrt(push.squaredNorm())).isBetween(0.029, 0.03 * (1 + 1e-7));
      }
    }
  }

  private static double correlation(FlatVector masked, FlatVector push) {
    Float32Vector centred = Float32Vector.allocate(LENGTH);
    centred.fill(-(1 << 23));
    centred.axpy(1, masked);
    return centred.dot(push) / Math.sqrt(centred.squaredNorm() * push.squaredNorm());
  }
}
