package org.estafette.algorithm.guard;

/** A worker's recent refusals and quarantine status. */
public final class Standing {
  private long newest;
  private boolean quarantined;
  private int good;

  /** Whether its pushes are refused regardless of their content. */
  public boolean quarantined() {
    return quarantined;
  }

  /** Consecutive good pushes since it was quarantined. */
  public int good() {
    return good;
  }

  /** Whether it is in quarantine, or its latest push was unusable. */
  public boolean suspect() {
    return quarantined || (newest & 1) != 0;
  }

  public void accepted() {
    newest <<= 1;
  }

  /** Records a push with bad content; true if the worker should now be quarantined. */
  public boolean bad(GuardPlan plan) {
    good = 0;
    newest = newest << 1 | 1;
    return !quarantined && plan.refusals() > 0 && bad(plan.within()) >= plan.refusals();
  }

  /** The number of bad pushes among the last {@code within}. */
  public int bad(int within) {
    return Long.bitCount(newest & (-1L >>> (Long.SIZE - within)));
  }

  /** Quarantines the worker, or begins its probation anew. */
  public void quarantine() {
    quarantined = true;
    good = 0;
  }

  /** Records a good push in quarantine; true if that releases the worker. */
  public boolean good(GuardPlan plan) {
    if (++good < plan.probation()) {
      return false;
    }
    release();
    return true;
  }

  /** Ends the quarantine and clears the record. */
  public void release() {
    quarantined = false;
    newest = 0;
    good = 0;
  }

  /** Whether it has no recent refusals and is not quarantined. */
  boolean clean() {
    return newest == 0 && !quarantined;
  }

  GuardState.Suspect state(int slot) {
    return new GuardState.Suspect(slot, newest, quarantined, good);
  }

  public void restore(GuardState.Suspect saved) {
    newest = saved.newest();
    quarantined = saved.quarantined();
    good = saved.good();
  }
}
