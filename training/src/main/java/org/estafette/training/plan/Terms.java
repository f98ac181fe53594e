package org.estafette.training.plan;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.training.config.RunConfig;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Choice} needs of the other choices, and what it offers them. It offers nothing that
 * it does not list, so a pair that nobody has thought of is refused.
 *
 * @param name in the manual
 * @param question that the choice answers; null if it only has needs
 * @param setting how a run has asked for it
 * @param instead how a run goes without it
 * @param lacks explains some of the capabilities that it does not offer
 * @param needs with the reason for each
 * @param limits on its values, and on the data and the model
 */
public record Terms(
    String name,
    @Nullable Question question,
    Function<RunConfig, String> setting,
    String instead,
    Set<Capability> offers,
    Map<Capability, String> lacks,
    Map<Capability, String> needs,
    List<Limit> limits) {
  /** A condition that concerns no other choice. */
  @FunctionalInterface
  public interface Limit {
    /** Why the plan breaks it, with what was expected; empty if it does not. */
    Optional<String> broken(RunPlan plan);

    /** That reason, if the limit is broken. */
    static Optional<String> when(boolean broken, String format, Object... values) {
      return broken ? Optional.of(String.format(Locale.ROOT, format, values)) : Optional.empty();
    }
  }

  public static Terms of(@Nullable Question question, String name) {
    return new Terms(
        name, question, _ -> name, "no " + name, Set.of(), Map.of(), Map.of(), List.of());
  }

  public Terms asked(Function<RunConfig, String> by, String without) {
    return new Terms(name, question, by, without, offers, lacks, needs, limits);
  }

  /** It is asked for with a key, which is relative to {@code estafette}. */
  public Terms askedByKey(String key, String without) {
    return asked(config -> key + " = " + config.source().getAnyRef("estafette." + key), without);
  }

  public Terms offers(Capability... all) {
    return new Terms(name, question, setting, instead, Set.of(all), lacks, needs, limits);
  }

  public Terms lacks(String why, Capability... all) {
    return new Terms(
        name, question, setting, instead, offers, plus(lacks, why, all), needs, limits);
  }

  public Terms needs(Capability one, String why) {
    return new Terms(
        name, question, setting, instead, offers, lacks, plus(needs, why, one), limits);
  }

  public Terms limited(Limit... all) {
    return new Terms(name, question, setting, instead, offers, lacks, needs, List.of(all));
  }

  private static Map<Capability, String> plus(
      Map<Capability, String> known, String why, Capability... more) {
    Map<Capability, String> all = new EnumMap<>(Capability.class);
    all.putAll(known);
    Stream.of(more).forEach(capability -> all.put(capability, why));
    return Collections.unmodifiableMap(all);
  }
}
