package org.estafette.algorithm.mailbox;

import com.google.auto.service.AutoService;
import java.util.Comparator;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;

/**
 * The synchronous round: DiLoCo (arXiv 2311.08105, Algorithm 1), or FedAvg if the outer rule is SGD
 * with rate 1.
 *
 * <pre>
 * wait until each worker i of the round has sent Δ_i, or has left
 * Δ ← Σ w_i·Δ_i, or a robust aggregate of the Δ_i
 * x ← outer(x, Δ)
 * send x to all
 * </pre>
 */
public record SynchronousRound() implements Mailbox {
  /** Leaves the update at the barrier. {@link #wake} lifts that, also after a worker's death. */
  @Override
  public void receive(Arrival update, Context run) {}

  @Override
  public void wake(Context run) {
    if (run.expected().isEmpty()) {
      drain(run);
    }
  }

  @Override
  public void drain(Context run) {
    // The order of arrival must not change how the sum is rounded.
    run.aggregate(run.waiting().stream().sorted(Comparator.comparing(Arrival::sender)).toList());
    run.unanswered().forEach(run::answer);
  }

  @AutoService(MailboxProvider.class)
  public static final class Provider implements MailboxProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("sync", "Synchronous rounds; sets strategy.").only(StrategyKind.SYNC);
    }

    @Override
    public UpdateQueue create(QueueOptions options) {
      return new MergingQueue(options);
    }
  }
}
