package org.estafette.actor.run;

import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.PrivacySection;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.privacy.PrivacyAccountant;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** A run's privacy settings: differential privacy, secure aggregation and personal tensors. */
final class ConfiguredPrivacy {
  private ConfiguredPrivacy() {}

  /**
   * Checks that no other setting breaks the privacy guarantee.
   *
   * @throws ConfigException if one does
   */
  static void check(RunConfig config) {
    boolean masked = config.privacy().masked();
    if (!config.privacy().differentiallyPrivate() && !masked) {
      return;
    }
    PrivacySection p = config.privacy();
    if (p.differentiallyPrivate() && p.epsilon() < PrivacyAccountant.minEpsilon(p.delta())) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "estafette.privacy.epsilon = %s with delta = %s (expected at least %.3g: no amount of"
                  + " noise achieves less)",
              p.epsilon(),
              p.delta(),
              PrivacyAccountant.minEpsilon(p.delta())));
    }
    String conflict = conflict(config, masked);
    if (conflict != null) {
      throw new ConfigException(
          "estafette.privacy."
              + (masked ? "secure-aggregation" : "epsilon")
              + " is incompatible with "
              + conflict
              + (config.withoutServer() ? "; " + p.withoutServer() : ""));
    }
  }

  /** The first setting that would break the guarantee; null if there is none. */
  private static @Nullable String conflict(RunConfig config, boolean masked) {
    if (!config.synchronous() || config.ownStrategy().named()) {
      return "strategy = "
          + config.source().getString("estafette.strategy")
          + " (expected sync: privacy applies to synchronous rounds)";
    }
    if (!config.outer().mean()) {
      return "outer.aggregation.rule = " + config.outer().aggregation().name() + " (expected mean)";
    }
    if (config.outer().clip().active()) {
      return "outer.clip (expected none: privacy.clip takes its place)";
    }
    if (masked && !config.exchange().codec().name().equals("none")) {
      return "exchange.codec = "
          + config.exchange().codec().name()
          + " (expected none: masked pushes cannot be compressed)";
    }
    if (masked && config.outer().byTokens()) {
      return "outer.averaging = "
          + config.source().getString("estafette.outer.averaging")
          + " (expected uniform)";
    }
    if (masked && config.workers().count() < 2) {
      return "workers.count = 1 (expected at least 2: masks are agreed between pairs of workers)";
    }
    return null;
  }

  /**
   * The personal tensors, which each worker trains but never shares.
   *
   * @throws ConfigException if a prefix matches no tensor, or no shared tensor would be left
   */
  static List<TensorSpec> personal(RunConfig config, Layout layout) {
    List<String> names = config.privacy().personal();
    for (String name : names) {
      if (layout.tensors().stream().noneMatch(t -> t.name().startsWith(name))) {
        throw new ConfigException(
            String.format(
                Locale.ROOT,
                "estafette.privacy.personal has %s, but no tensor name starts with it (expected"
                    + " some of %s)",
                name,
                layout.tensors().stream().map(TensorSpec::name).toList()));
      }
    }
    List<TensorSpec> own =
        layout.tensors().stream()
            .filter(t -> names.stream().anyMatch(t.name()::startsWith))
            .toList();
    if (own.size() == layout.tensors().size()) {
      throw new ConfigException(
          "estafette.privacy.personal = "
              + names
              + " leaves nothing to share (expected a subset of the tensors)");
    }
    if (!own.isEmpty() && config.withoutServer()) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "estafette.privacy.personal with strategy = %s (expected async or sync)",
              config.strategyKind()));
    }
    return own;
  }

  /** A secret from which noise or masks are derived. */
  static byte[] randomKey() {
    byte[] key = new byte[KeyedNoise.KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }
}
