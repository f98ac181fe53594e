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

  /** How a round's pushes are combined, with any noise from that key; empty for the usual way. */
  default Optional<Aggregation> aggregation(byte[] key) {
    return Optional.empty();
  }

  /** The server of synchronous rounds that suits the protected workers. */
  default Server protect(Server rounds) {
    return rounds;
  }

  /** A worker that hides what it must not send, by that secret if it needs one. */
  default ServerWorker protect(ServerWorker plain, byte[] secret) {
    return plain;
  }

  /** The bytes that each worker keeps to itself and puts into each answer, by what they hold. */
  default Map<String, Long> keptBytes() {
    return Map.of();
  }

  /**
   * Continues the account of the run in a folder, new or not, before the server is made.
   *
   * @param simulated whether the run is a simulation
   */
  default void start(
      RunFolder folder, StepBudget steps, boolean simulated, Consumer<Notice> notices)
      throws IOException {}

  /** What the run has spent so far; empty unless it has a budget. */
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

    /** What a checkpoint keeps of it, by the name of the file. */
    Map<String, byte[]> files() throws IOException;
  }
}
