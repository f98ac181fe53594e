package org.estafette.algorithm.model;

import java.util.BitSet;

/**
 * Counts the texts that use each cell of a {@link KeyValueCache}. A text fills a page of its own
 * where it can, so that attention reads memory in long runs. The first pages are preferred, so that
 * short answers leave most of the memory untouched.
 */
final class CacheCells {
  /** The cells of a page. */
  static final int PAGE = 16;

  private final int[] users;
  private final BitSet taken = new BitSet();
  private final int[] takenOfPage;
  private final BitSet begunPages = new BitSet();

  CacheCells(int pages) {
    users = new int[pages * PAGE];
    takenOfPage = new int[pages];
  }

  int free() {
    return users.length - taken.cardinality();
  }

  /**
   * Takes a free cell, of which there must be one.
   *
   * @param previous the cell of the token before, or −1
   */
  int takeAfter(int previous) {
    int cell = previous + 1;
    if (cell % PAGE == 0 || taken.get(cell)) {
      int page = begunPages.nextClearBit(0);
      cell = page < takenOfPage.length ? page * PAGE : taken.nextClearBit(0);
    }
    users[cell] = 1;
    taken.set(cell);
    takenOfPage[cell / PAGE]++;
    begunPages.set(cell / PAGE);
    return cell;
  }

  /** Adds a user to the first {@code count} of these cells. */
  void retain(int[] cells, int count) {
    for (int i = 0; i < count; i++) {
      users[cells[i]]++;
    }
  }

  /** Removes a user from the first {@code count} of these cells. */
  void release(int[] cells, int count) {
    for (int i = 0; i < count; i++) {
      if (--users[cells[i]] == 0) {
        int page = cells[i] / PAGE;
        taken.clear(cells[i]);
        begunPages.set(page, --takenOfPage[page] > 0);
      }
    }
  }
}
