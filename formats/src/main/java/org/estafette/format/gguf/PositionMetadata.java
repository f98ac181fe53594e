package org.estafette.format.gguf;

import static org.estafette.format.gguf.LlamaConversion.refusal;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LongRope;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.algorithm.model.llama.Yarn;
import org.estafette.format.model.GgufArchitecture;
import org.estafette.format.model.GgufArchitecture.Trait;

/** Tells llama.cpp how the blocks of a model like Llama see positions: rotations and windows. */
final class PositionMetadata {
  /** llama.cpp rounds its context up to a multiple of this. */
  private static final int CONTEXT_STEP = 256;

  private final LlamaConfig config;
  private final GgufArchitecture target;
  private final Contents out;

  /** The rotated elements of a head. */
  private final int width;

  PositionMetadata(LlamaConfig config, GgufArchitecture target, Contents out) {
    this.config = config;
    this.target = target;
    this.out = out;
    this.width = config.variant().rotatedWidth(config.attention().headWidth());
  }

  /**
   * @throws IllegalArgumentException if llama.cpp would see them in another way
   */
  void describe() {
    Set<Rotation> local = new LinkedHashSet<>();
    Set<Rotation> global = new LinkedHashSet<>();
    for (int block = 0; block < config.layers(); block++) {
      Rotation rotation = config.rotations().get(block);
      boolean unrotated = target.has(Trait.FOURTH_UNROTATED) && block % 4 == 3;
      if (unrotated != rotation.equals(Rotation.NONE)) {
        throw refusal(
            target,
            (unrotated ? "does not rotate" : "rotates") + " in block " + block,
            "a model that does the same");
      }
      if (!unrotated) {
        boolean slides = config.windows().get(block) != LlamaConfig.ALL;
        (slides && target.has(Trait.WINDOWS) ? local : global).add(rotation);
      }
    }
    if (local.size() > 1 || global.size() > 1) {
      throw refusal(target, "has no RoPE settings per layer", "the same RoPE settings for all");
    }
    out.put("rope.dimension_count", width);
    global.forEach(this::putRotation);
    local.forEach(rotation -> putWindows(rotation, global));
  }

  private void putWindows(Rotation local, Set<Rotation> global) {
    if (!(local instanceof Rotary(double base, Rotary.None _))
        || !global.stream().allMatch(Rotary.class::isInstance)) {
      throw refusal(
          target,
          "has no such RoPE scaling beside windows",
          "at most linear scaling, in the blocks with full attention");
    }
    List<Integer> windows = config.windows();
    int window = Collections.min(windows);
    int period = (global.isEmpty() ? windows.size() : windows.indexOf(LlamaConfig.ALL)) + 1;
    for (int block = 0; block < windows.size(); block++) {
      if (windows.get(block) != ((block + 1) % period == 0 ? LlamaConfig.ALL : window)) {
        throw refusal(target, "has no such layer_types", "full attention in every n-th block");
      }
    }
    out.put("attention.sliding_window", window);
    out.put("attention.sliding_window_pattern", period);
    out.put("rope.freq_base_swa", base);
  }

  private void putRotation(Rotation rotation) {
    switch (rotation) {
      case Rotary(double base, Rotary.None _) -> out.put("rope.freq_base", base);
      case Rotary(double base, Rotary.Linear(double factor)) -> {
        putScaling("linear", base);
        out.put("rope.scaling.factor", factor);
      }
      case Yarn yarn when yarn.fast() == 32 && yarn.slow() == 1 && yarn.truncate() -> {
        putScaling("yarn", yarn.base());
        out.put("rope.scaling.factor", yarn.factor());
        out.put("rope.scaling.original_context_length", (int) yarn.context());
        // llama.cpp multiplies it by the usual amplitude.
        out.put("rope.scaling.attn_factor", yarn.amplitude() / Yarn.amplitude(yarn.factor(), 1));
      }
      case LongRope rope -> {
        putScaling("longrope", rope.base());
        // llama.cpp takes the long factors if its own context is larger than this.
        out.put(
            "rope.scaling.original_context_length",
            Math.ceilDiv(rope.context(), CONTEXT_STEP) * CONTEXT_STEP);
        putDivisors("rope_factors_short", rope, rope.base());
        putDivisors("rope_factors_long", rope.ofLongTexts(), rope.base());
      }
      case Rotary rotary -> putDivisors("rope_freqs", rotary, rotary.base());
      case Yarn yarn -> putDivisors("rope_freqs", yarn, yarn.base());
      default -> throw unknown(rotation);
    }
  }

  private void putScaling(String type, double base) {
    out.put("rope.freq_base", base);
    out.put("rope.scaling.type", type);
  }

  /** Any scaling, as a tensor with the divisor of each frequency. */
  private void putDivisors(String tensor, Rotation rotation, double base) {
    if (!target.has(Trait.FREQUENCY_DIVISORS)) {
      throw unknown(rotation);
    }
    Rotary plain = new Rotary(base, new Rotary.None());
    float[] divisors = new float[width / 2];
    for (int pair = 0; pair < divisors.length; pair++) {
      divisors[pair] = (float) (plain.frequency(pair, width) / rotation.frequency(pair, width));
    }
    out.put("rope.freq_base", base);
    out.put("rope.scaling.attn_factor", rotation.amplitude());
    out.addConstant(tensor + ".weight", divisors);
  }

  private IllegalArgumentException unknown(Rotation rotation) {
    return refusal(
        target,
        "has no RoPE scaling like " + rotation,
        "none, linear, or yarn without beta_fast, beta_slow and truncate");
  }
}
