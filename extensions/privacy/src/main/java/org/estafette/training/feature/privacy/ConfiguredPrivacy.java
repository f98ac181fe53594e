package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.algorithm.privacy.masks.MaskingServer;
import org.estafette.algorithm.privacy.masks.MaskingWorker;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.partial.PersonalWorker;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.record.RunFolder;

/** A run's privacy settings: differential privacy, secure aggregation and personal tensors. */
public final class ConfiguredPrivacy implements Protection {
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
    this.keys = PrivacySection.of(plan.config());
    this.layout = layout;
    this.budget = new PrivacyBudget(plan.config(), steps);
    this.personal = personal(plan.config(), layout);
  }

  public PrivacyBudget budget() {
    return budget;
  }

  @Override
  public Optional<Account> account() {
    return budget.limited() ? Optional.of(budget) : Optional.empty();
  }

  @Override
  public void start(RunFolder folder, StepBudget steps, boolean simulated, Consumer<Notice> notices)
      throws IOException {
    PrivateRun.start(folder, plan.config(), budget, steps, simulated, notices);
  }

  @Override
  public Optional<Aggregation> aggregation(byte[] key) {
    return plan.has(PrivacyChoice.NOISE)
        ? Optional.of(new PrivateMean(budget.plan(), budget.account(), layout, key))
        : Optional.empty();
  }

  @Override
  public Server protect(Server rounds) {
    if (!plan.has(PrivacyChoice.MASKS)) {
      return rounds;
    }
    ServerSchedule.requireSeveralWorkers(rounds);
    return new MaskingServer(rounds, keys.range());
  }

  @Override
  public ServerWorker protect(ServerWorker plain, byte[] secret) {
    double clip = plan.has(PrivacyChoice.NOISE) ? keys.clip() : Double.POSITIVE_INFINITY;
    ServerWorker worker =
        plan.has(PrivacyChoice.MASKS)
            ? new MaskingWorker(plain, secret, keys.range(), clip)
            : plain;
    return personal.isEmpty() ? worker : new PersonalWorker(worker, personal);
  }

  @Override
  public Map<String, Long> keptBytes() {
    long elements = personal.stream().mapToLong(TensorSpec::size).sum();
    return elements == 0 ? Map.of() : Map.of("personal tensors", Float.BYTES * elements);
  }

  /**
   * The personal tensors, which each worker trains but never shares.
   *
   * @throws ConfigException if a prefix matches no tensor, or no shared tensor would be left
   */
  private static List<TensorSpec> personal(RunConfig config, Layout layout) {
    List<String> names = PrivacySection.of(config).personal();
    for (String name : names) {
      if (layout.tensors().stream().noneMatch(t -> t.name().startsWith(name))) {
        throw ConfigException.formatted(
            "estafette.privacy.personal has %s, but no tensor name starts with it (expected"
                + " some of %s)",
            name, layout.tensors().stream().map(TensorSpec::name).toList());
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
}
