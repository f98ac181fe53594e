package org.estafette.training.feature.privacy;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.ShardsSection;
import org.estafette.training.config.section.WorkersSection;

/**
 * {@code estafette.privacy}.
 *
 * @param epsilon infinite without differential privacy
 * @param noise relative to {@code clip}; 0 to choose it
 * @param masked whether pushes are hidden from the server
 * @param range largest magnitude of an element of a masked push
 * @param personal name prefixes of tensors that stay with each worker
 */
public record PrivacySection(
    double epsilon,
    double delta,
    double clip,
    double noise,
    double sampling,
    boolean masked,
    double range,
    List<String> personal) {
  private static final Option<Optional<Double>> EPSILON =
      Option.number(
              "privacy.epsilon",
              1,
              Range.above(0),
              "Privacy budget, resumes included; the run ends before exceeding it. Only \"sync\".")
          .or("off");
  private static final Option<Double> DELTA =
      Option.number(
          "privacy.delta",
          1e-5,
          Range.between(0, 1),
          "Chance that epsilon fails; keep it well below 1 / workers.");
  private static final Option<Double> CLIP =
      Option.number("privacy.clip", 1, Range.above(0), "L2 norm to which pushes are clipped.");
  private static final Option<Optional<Double>> NOISE =
      Option.number(
              "privacy.noise",
              1,
              Range.above(0),
              "Standard deviation of the noise, divided by clip. \"auto\": just enough for the"
                  + " whole run.")
          .or("auto");
  private static final Option<Double> SAMPLING =
      Option.number(
          "privacy.sampling",
          1,
          Range.aboveUpTo(0, 1),
          "Chance that a worker takes part in a round; lower needs less noise.");
  public static final Option<Boolean> MASKED =
      Option.flag(
          "privacy.secure-aggregation",
          false,
          "Let the server see only the sum of a round's pushes. Only \"sync\", with two or more"
              + " workers.");
  private static final Option<Double> RANGE =
      Option.number(
          "privacy.range", 1, Range.above(0), "Masked elements are clamped to this magnitude.");
  private static final Option<List<String>> PERSONAL =
      Option.list(
              "privacy.personal",
              "a list of strings, for example [\"layers.1\"]",
              given -> given instanceof String prefix ? prefix : null,
              "Name prefixes of tensors that stay with each worker.")
          .in(Scope.ADJUSTABLE);

  public static final Keys KEYS =
      new Keys()
          .section("privacy", "See extensions/privacy/README.md.")
          .add(EPSILON, DELTA, CLIP, NOISE, SAMPLING, MASKED, RANGE, PERSONAL);

  public static PrivacySection of(RunConfig config) {
    return config.section(PrivacySection.class);
  }

  public static PrivacySection read(SectionReader v) {
    return new PrivacySection(
        v.get(EPSILON).orElse(Double.POSITIVE_INFINITY),
        v.get(DELTA),
        v.get(CLIP),
        v.get(NOISE).orElse(0.0),
        v.get(SAMPLING),
        v.get(MASKED),
        v.get(RANGE),
        v.get(PERSONAL));
  }

  public boolean differentiallyPrivate() {
    return Double.isFinite(epsilon);
  }

  /** Tells users why the measures that are on need a server, and how to switch them off. */
  public String withoutServer() {
    return "without a server, workers send each other their models unprotected. To train without"
        + " privacy, add"
        + (differentiallyPrivate() ? " --set " + EPSILON.name() + "=off" : "")
        + (masked ? " --set " + MASKED.name() + "=false" : "");
  }

  /** The mechanism of a run with these workers and shards, and with that much noise. */
  public PrivateMean.Plan plan(WorkersSection workers, ShardsSection shards, double multiplier) {
    // Workers that change shards keep traces of each in their optimizers: all share everything.
    int apart = shards.choice().name().equals("own") ? shards.count() : 1;
    return new PrivateMean.Plan(
        epsilon, delta, clip, multiplier, sampling, workers.count(), apart, masked);
  }
}
