package org.estafette.training.transport;

/** Bounds the memory that others make a node hold, without letting one starve the rest. */
final class MemoryBudget {
  private final long assured;
  private final long each;
  private final long total;
  private long taken;

  /**
   * @param assured bytes that an account gets whatever the others hold
   * @param each the most bytes of one account
   * @param total the most bytes of all, apart from the assured ones
   */
  MemoryBudget(long assured, long each, long total) {
    this.assured = assured;
    this.each = each;
    this.total = total;
  }

  Account account() {
    return new Account();
  }

  /** The share of one host. Thread-safe. */
  final class Account {
    private long own;

    /** Returns whether there was room. */
    boolean take(long bytes) {
      synchronized (MemoryBudget.this) {
        if (own + bytes > each || (own + bytes > assured && taken + bytes > total)) {
          return false;
        }
        own += bytes;
        taken += bytes;
        return true;
      }
    }

    void giveBack(long bytes) {
      synchronized (MemoryBudget.this) {
        own -= bytes;
        taken -= bytes;
      }
    }
  }
}
