package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.Protection;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** A run's budget of differential privacy: what is spent, and the noise for what remains. */
public final class PrivacyBudget implements Protection.Account {
  /** Rounds that spend this share of the budget use it up; calibration is closer than that. */
  private static final double USED_UP = 0.999;

  private final RunConfig config;
  private final PrivacySection keys;
  private final LongSupplier steps;
  private volatile PrivacyAccount account = new PrivacyAccount(List.of());
  private long version;
  private long stepsDone;
  private PrivateMean.@Nullable Plan plan;

  /**
   * The budget of a run that has spent nothing.
   *
   * @param steps local steps of the whole run
   */
  public PrivacyBudget(RunConfig config, LongSupplier steps) {
    this.config = config;
    this.keys = PrivacySection.of(config);
    this.steps = steps;
  }

  public boolean limited() {
    return keys.differentiallyPrivate();
  }

  /**
   * Continues an account. Must come before the server is made.
   *
   * @param version of the model that the run goes on from
   * @param stepsDone local steps in that model
   */
  public synchronized void resume(PrivacyAccount spent, long version, long stepsDone) {
    this.account = spent;
    this.version = version;
    this.stepsDone = stepsDone;
    this.plan = null;
  }

  public PrivacyAccount account() {
    return account;
  }

  @Override
  public Map<String, Object> fields() {
    double epsilon = account.epsilon(keys.delta());
    PrivacySpent spent = new PrivacySpent(epsilon, keys.delta(), keys.epsilon(), account.rounds());
    return Map.of(PrivacySpent.EPSILON, epsilon, PrivacySpent.FIELD, spent);
  }

  @Override
  public Map<String, byte[]> files() throws IOException {
    // A copy, because the server may charge the next round meanwhile.
    List<Rounds> spent = account.spent();
    double epsilon = new PrivacyAccount(spent).epsilon(keys.delta());
    return Map.of(
        SavedPrivacy.FILE,
        Json.LINES.writeValueAsBytes(new SavedPrivacy(epsilon, keys.delta(), spent)));
  }

  /** The mechanism of the coming rounds. Unless set, its noise makes the budget last to the end. */
  public synchronized PrivateMean.Plan plan() {
    if (plan == null) {
      plan = calibrate();
    }
    return plan;
  }

  private PrivateMean.Plan calibrate() {
    PrivateMean.Plan set = keys.plan(config.workers(), config.shards(), keys.noise());
    if (set.noise() > 0) {
      return set;
    }
    List<Rounds> spent = account.spent();
    if (!spent.isEmpty()) {
      PrivateMean.Plan same = set.withNoise(spent.getLast().noise() * set.sensitivity());
      // The last crumb of a budget would only buy rounds of pure noise.
      if (!affords(same.cost(1)) || usesUp(same)) {
        return same;
      }
    }
    return set.withNoise(
        set.sensitivity()
            * account.noiseFor(set.epsilon(), set.delta(), roundsLeft(), set.shardSampling()));
  }

  /** Whether a plan fits the rest of the run, as the former one does if nothing has changed. */
  private boolean usesUp(PrivateMean.Plan same) {
    Rounds rest = same.cost(Math.max(1, rounds(steps.getAsLong()) - version));
    return affords(rest) && account.epsilonAfter(rest, same.delta()) >= USED_UP * same.epsilon();
  }

  private boolean affords(Rounds more) {
    return account.affords(more, keys.epsilon(), keys.delta());
  }

  public boolean exhausted() {
    return !affords(plan().cost(1));
  }

  /** The expected number of rounds until the run has its tokens. */
  synchronized long roundsLeft() {
    return rounds(steps.getAsLong() - stepsDone);
  }

  private long rounds(long localSteps) {
    double perRound = keys.sampling() * config.workers().count() * config.localSteps().count();
    return Math.max(1, (long) Math.ceil(localSteps / perRound));
  }
}
