package org.estafette.format.model;

import org.estafette.algorithm.model.llama.LongRope;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.algorithm.model.llama.Yarn;

/**
 * Reads the RoPE settings of a config.json.
 *
 * @param c the whole file
 * @param rope the section with the settings
 */
record RotationReader(ConfigJson c, ConfigJson rope) {
  private static final String SHARE = "partial_rotary_factor";
  private static final String ORIGINAL = "original_max_position_embeddings";
  private static final String FACTOR = "factor";
  private static final String AMPLITUDE = "attention_factor";

  /**
   * The settings of all blocks. Newer releases of transformers put them in {@code rope_parameters},
   * but a {@code rope_scaling} replaces that whole section.
   */
  static RotationReader of(ConfigJson c) {
    String section = c.isSet("rope_scaling") ? "rope_scaling" : "rope_parameters";
    ConfigJson rope = c.section(section);
    if (rope.has(LlamaDescription.FULL) || rope.has(LlamaDescription.SLIDING)) {
      throw c.unsupported(section, "the same settings for all types of layers");
    }
    return new RotationReader(c, rope);
  }

  /** The longest text, in tokens. */
  static int positions(ConfigJson c) {
    return c.positiveInt("max_position_embeddings", 2048);
  }

  /** The share of a head that is rotated. */
  double share() {
    return rope.positive(SHARE, c.positive(SHARE, 1));
  }

  /**
   * A rotation of whole heads.
   *
   * @param baseKey has the base, unless the section does
   */
  Rotation read(String baseKey, int headWidth) {
    c.expect(SHARE, 1);
    rope.expect(SHARE, 1);
    double base = base(baseKey);
    return switch (type("default", "linear", "llama3", "yarn", "longrope")) {
      case "linear" -> new Rotary(base, new Rotary.Linear(rope.number(FACTOR)));
      case "llama3" ->
          new Rotary(
              base,
              new Rotary.Llama3(
                  rope.number(FACTOR),
                  rope.number("low_freq_factor"),
                  rope.number("high_freq_factor"),
                  originalContext()));
      case "yarn" -> yarn(base);
      case "longrope" -> longRope(base, headWidth);
      default -> new Rotary(base, new Rotary.None());
    };
  }

  /** The type of scaling, which must be one of these. The first is the default. */
  String type(String... known) {
    return rope.oneOf(rope.has("rope_type") ? "rope_type" : "type", known);
  }

  double base(String key) {
    return rope.positive("rope_theta", c.positive(key, 10_000));
  }

  private double originalContext() {
    return c.positive(ORIGINAL, rope.positive(ORIGINAL, positions(c)));
  }

  private double factor() {
    return rope.positive(FACTOR, positions(c) / originalContext());
  }

  private Yarn yarn(double base) {
    double factor = factor();
    double amplitude =
        rope.isSet("mscale") && rope.isSet("mscale_all_dim")
            ? Yarn.amplitude(factor, rope.number("mscale"))
                / Yarn.amplitude(factor, rope.number("mscale_all_dim"))
            : Yarn.amplitude(factor, 1);
    return new Yarn(
        base,
        factor,
        originalContext(),
        rope.isSet("beta_fast") ? rope.positive("beta_fast") : 32,
        rope.isSet("beta_slow") ? rope.positive("beta_slow") : 1,
        rope.flag("truncate", true),
        rope.positive(AMPLITUDE, amplitude));
  }

  /**
   * @param width the rotated elements of a head
   */
  LongRope longRope(double base, int width) {
    int context = (int) originalContext();
    return new LongRope(
        base,
        rope.positives("short_factor", width / 2),
        rope.positives("long_factor", width / 2),
        context,
        rope.positive(AMPLITUDE, LongRope.amplitude(factor(), context)));
  }
}
