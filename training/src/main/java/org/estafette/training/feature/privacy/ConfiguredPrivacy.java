package org.estafette.training.feature.privacy;

import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.PrivacySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.plan.Privacy;
import org.estafette.training.plan.RunPlan;

/** A run's privacy settings: differential privacy, secure aggregation and personal tensors. */
public final class ConfiguredPrivacy {
  private final RunPlan plan;
  private final PrivacySection keys;
  private final Layout layout;
  private final PrivacyBudget budget;
  private final List<TensorSpec> personal;

  /**
   * @param steps local steps of the whole run
   * @throws ConfigException if the personal tensors are not some of the model's
   */
  public ConfiguredPrivacy(RunPlan plan, Layout layout, LongSupplier steps) {
    this.plan = plan;
    this.keys = plan.config().features().privacy();
    this.layout = layout;
    this.budget = new PrivacyBudget(plan.config(), steps);
    this.personal = personal(plan.config(), layout);
  }

  /** The budget of differential privacy, to which the server charges rounds. */
  public PrivacyBudget budget() {
    return budget;
  }

  /**
   * How a round's pushes are combined with noise; empty without differential privacy.
   *
   * @param key from which the noise is derived
   */
  public Optional<Aggregation> noisyMean(byte[] key) {
    return plan.has(Privacy.NOISE)
        ? Optional.of(new PrivateMean(budget.plan(), budget.account(), layout, key))
        : Optional.empty();
  }

  /** A server that sees only the sum of a round, if pushes are masked. */
  public Server unmasking(Server rounds) {
    if (!plan.has(Privacy.MASKS)) {
      return rounds;
    }
    ServerSchedule.requireSeveralWorkers(rounds);
    return concealment().unmasking(rounds, keys.range());
  }

  /**
   * A worker that masks its pushes and keeps its personal tensors, as far as the run asks for that.
   *
   * @param secret from which the masks are derived
   */
  public ServerWorker protect(ServerWorker plain, byte[] secret) {
    double clip = plan.has(Privacy.NOISE) ? keys.clip() : Double.POSITIVE_INFINITY;
    ServerWorker worker =
        plan.has(Privacy.MASKS) ? concealment().masking(plain, secret, keys.range(), clip) : plain;
    return personal.isEmpty() ? worker : concealment().keeping(worker, personal);
  }

  private Concealment concealment() {
    String setting = plan.has(Privacy.MASKS) ? "privacy.secure-aggregation" : "privacy.personal";
    return Extensions.all(Concealment.class).stream()
        .findFirst()
        .orElseThrow(() -> Extensions.missing(setting));
  }

  /** The elements of the personal tensors. */
  public long personalElements() {
    return personal.stream().mapToLong(TensorSpec::size).sum();
  }

  /**
   * The personal tensors, which each worker trains but never shares.
   *
   * @throws ConfigException if a prefix matches no tensor, or no shared tensor would be left
   */
  private static List<TensorSpec> personal(RunConfig config, Layout layout) {
    List<String> names = config.features().privacy().personal();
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
    return own;
  }

  /** A secret from which noise or masks are derived. */
  public static byte[] randomKey() {
    byte[] key = new byte[KeyedNoise.KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }
}
