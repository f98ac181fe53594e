package org.estafette.training.simulation;

import java.util.SplittableRandom;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.Mailbox;
import org.estafette.algorithm.mailbox.QueueOptions;

/** Keeps, applies, refuses and answers at random, and sets a deadline only now and then. */
public final class FickleMailbox implements Mailbox {
  private final SplittableRandom random;

  public FickleMailbox(QueueOptions options) {
    random = new SplittableRandom(Long.parseLong(options.values().getOrDefault("seed", "1")));
  }

  @Override
  public void receive(Arrival update, Context run) {
    if (random.nextBoolean()) {
      run.wakeAt(run.now() + random.nextDouble(3));
    }
  }

  @Override
  public void wake(Context run) {
    for (Arrival update : run.waiting()) {
      switch (random.nextInt(12)) {
        case 0 -> run.refuse(update, Refusal.TOO_STALE);
        case 1, 2 -> run.apply(update, 1);
        default -> {}
      }
    }
    for (PeerId worker : run.unanswered()) {
      if (random.nextBoolean()) {
        run.answer(worker);
      }
    }
  }

  @Override
  public boolean readsValues() {
    return false;
  }

  @Override
  public void drain(Context run) {
    run.waiting().forEach(update -> run.apply(update, 1));
    run.unanswered().forEach(run::answer);
  }
}
