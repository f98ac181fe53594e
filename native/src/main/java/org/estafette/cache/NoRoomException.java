package org.estafette.cache;

import java.io.IOException;

/** Entries would not fit, even without all that is unused. Nothing was removed. */
public abstract sealed class NoRoomException extends IOException {
  public final long needed;

  private NoRoomException(String message, long needed) {
    super(message);
    this.needed = needed;
  }

  /**
   * Whether a message reports a full disk. Java gives only the system's words: those of Linux,
   * macOS or an English Windows.
   */
  public static boolean isFullDisk(String message) {
    return message.matches(
        "(?s).*(No space left on device|Dis[kc] quota exceeded|not enough space on the disk).*");
  }

  /** Files to fetch exceed the bound. */
  public static final class BeyondBound extends NoRoomException {
    /** The bytes of the fetched files that other nodes use. */
    public final long busy;

    BeyondBound(long needed, long busy) {
      super(Sizes.bytes(needed + busy) + " exceed the bound", needed);
      this.busy = busy;
    }
  }

  public static final class BeyondDisk extends NoRoomException {
    public final long free;

    BeyondDisk(long needed, long free) {
      super(
          "only " + Sizes.bytes(free) + " are free (expected " + Sizes.bytes(needed) + ")", needed);
      this.free = free;
    }
  }
}
