package org.estafette.training.run;

import java.util.concurrent.atomic.AtomicInteger;

/** Closes something when its last user does. Thread-safe. */
final class RefCount {
  private final AtomicInteger users = new AtomicInteger(1);
  private final Runnable last;

  RefCount(Runnable last) {
    this.last = last;
  }

  void retain() {
    users.incrementAndGet();
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      last.run();
    }
  }
}
