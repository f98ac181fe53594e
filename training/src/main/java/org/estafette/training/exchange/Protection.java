package org.estafette.training.exchange;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.notice.Notice;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.record.RunFolder;

/** What keeps a run's data, pushes or tensors from the server. By default nothing does. */
public interface Protection {
  Protection NONE = new Protection() {};

  /** A secret from which noise or masks are derived. */
  static byte[] randomKey() {
    byte[] key = new byte[KeyedNoise.KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /** Combines a round's pushes, with noise derived from the key; empty for the configured rule. */
  default Optional<Aggregation> aggregation(byte[] key) {
    return Optional.empty();
  }

  /** Wraps a server of synchronous rounds, so that it can read the protected workers' pushes. */
  default Server protect(Server rounds) {
    return rounds;
  }

  /** Wraps a worker, so that it hides what it must not send. Masks derive from the secret. */
  default ServerWorker protect(ServerWorker plain, byte[] secret) {
    return plain;
  }

  /** The bytes that each worker never sends and puts back into each answer, by their purpose. */
  default Map<String, Long> keptBytes() {
    return Map.of();
  }

  /** Opens the account of what the run reveals, in its folder, before the server is made. */
  default void start(
      RunFolder folder, StepBudget steps, boolean simulated, Consumer<Notice> notices)
      throws IOException {}

  /** How much of its data the run has revealed so far; empty if it has no budget for that. */
  default Optional<Account> account() {
    return Optional.empty();
  }

  /**
   * The account of a run with a {@linkplain org.estafette.training.plan.PlanExtension#budget
   * budget}.
   */
  interface Account {
    /** What has been spent, as fields for metrics, status and summary. */
    Map<String, Object> fields();

    /** The files that a checkpoint keeps of the account, by name. */
    Map<String, byte[]> files() throws IOException;
  }
}
