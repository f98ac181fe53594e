package org.estafette.training.memory;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.notice.Texts;

/**
 * The memory that a run needs on this machine at its peak, and what for.
 *
 * @param limited whether {@code compute.memory} sets the room
 */
public record MemoryEstimate(Footprint items, MemoryNeed need, MemoryNeed room, boolean limited) {

  /** Bytes of main memory, in all of the run's processes on this machine. */
  public long bytes() {
    return need.host();
  }

  /** Bytes of main memory that the run may use beyond its need. */
  public long spareBytes() {
    return Math.max(0, room.host() - need.host());
  }

  /** The need and the room, in one line. */
  public String describe() {
    String text = "about " + MemoryNeed.gigabytes(need.host());
    if (room.host() < Long.MAX_VALUE) {
      text += " of " + hostRoom();
    }
    return need.gpu() == 0
        ? text
        : text + ", and " + MemoryNeed.gigabytes(need.gpu()) + " on a GPU";
  }

  /** What is short, as the beginning of an error. */
  public String shortage() {
    return need.host() > room.host()
        ? MemoryNeed.gigabytes(need.host()) + " of memory (expected at most " + hostRoom() + ")"
        : Texts.format(
            "%s on a GPU (expected at most the %s that are free there)",
            MemoryNeed.gigabytes(need.gpu()), MemoryNeed.gigabytes(room.gpu()));
  }

  /** Whether the run needs more than {@code compute.memory} allows. */
  boolean exceedsLimit() {
    return limited && need.host() > room.host();
  }

  private String hostRoom() {
    return describe(room, limited);
  }

  /** Such as "the 4.00 GB available". */
  static String describe(MemoryNeed room, boolean limited) {
    return "the "
        + MemoryNeed.gigabytes(room.host())
        + (limited ? " of compute.memory" : " available");
  }

  /** A line for each item. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Footprint.Item item : items.items()) {
      boolean gpu = need.gpu() > 0 && item.place() == Place.DEVICE;
      lines.add(
          Texts.format(
              "%,9.1f MB  %-10s  %s%s",
              item.bytes() / 1e6, item.holder(), item.purpose(), gpu ? " (GPU)" : ""));
    }
    return lines;
  }
}
