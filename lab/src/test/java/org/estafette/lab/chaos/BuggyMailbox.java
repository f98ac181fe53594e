package org.estafette.lab.chaos;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Mailboxes, and carriers, with one deliberate bug each. */
abstract class BuggyMailbox implements UpdateQueue {
  final UpdateQueue good;
  private long offered;

  BuggyMailbox(UpdateQueue good) {
    this.good = good;
  }

  /** Whether the bug affects this message. */
  final boolean turn() {
    return ++offered % 7 == 0;
  }

  @Override
  public Admission offer(Update update) {
    return good.offer(update);
  }

  @Override
  public @Nullable Update poll() {
    return good.poll();
  }

  @Override
  public boolean ready() {
    return good.ready();
  }

  @Override
  public int size() {
    return good.size();
  }

  @Override
  public void advancedTo(long version) {
    good.advancedTo(version);
  }

  @Override
  public int clear() {
    return good.clear();
  }

  /** Loses messages, but reports them as queued. */
  static final class Dropping extends BuggyMailbox {
    Dropping(UpdateQueue good) {
      super(good);
    }

    @Override
    public Admission offer(Update update) {
      if (turn()) {
        update.discard();
        return new Admission.Accepted();
      }
      return super.offer(update);
    }
  }

  /** Supersedes shares, which is only allowed for models. */
  static final class Superseding extends BuggyMailbox {
    Superseding(UpdateQueue good) {
      super(good);
    }

    @Override
    public Admission offer(Update update) {
      if (turn()) {
        Header h = update.header();
        update.discard();
        return new Admission.Superseded(h);
      }
      return super.offer(update);
    }
  }

  /** Delivers messages twice. */
  static final class Repeating extends BuggyMailbox {
    private @Nullable Update again;

    Repeating(UpdateQueue good) {
      super(good);
    }

    @Override
    public @Nullable Update poll() {
      Update second = again;
      if (second != null) {
        again = null;
        return second;
      }
      Update update = super.poll();
      if (update instanceof NeighbourModel m && turn()) {
        m.parameters().retain();
        again = m;
      } else if (update instanceof NeighbourShare s && turn()) {
        s.values().retain();
        again = s;
      }
      return update;
    }

    @Override
    public boolean ready() {
      return again != null || super.ready();
    }

    @Override
    public int clear() {
      if (again != null) {
        again.discard();
        again = null;
      }
      return super.clear();
    }
  }

  /** Alters the messages that it delivers. */
  static final class Altering extends BuggyMailbox {
    Altering(UpdateQueue good) {
      super(good);
    }

    @Override
    public @Nullable Update poll() {
      Update update = super.poll();
      if (update instanceof NeighbourModel m && turn()) {
        FlatVector v = Float64Vector.zeros(m.parameters().vector().length());
        v.copyFrom(m.parameters().vector());
        v.set(0, v.get(0) + 1e-9);
        m.discard();
        return new NeighbourModel(m.header(), m.tag(), Lease.unpooled(v));
      }
      return update;
    }
  }
}
