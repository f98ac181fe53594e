package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Topic;

/** The records that cannot be trained on, so that a user hears of all of them at once. */
final class BadRecords {
  /** Data with more of them is refused without being read to its end. */
  private static final int MAX_LISTED = 100;

  private static final int MAX_LISTED_IF_SKIPPED = 5;

  private record Bad(String file, String position, String reason) {}

  private final boolean skipped;
  private final List<Bad> first = new ArrayList<>();
  private long count;

  /**
   * @param skipped whether the user wants them left out
   */
  BadRecords(boolean skipped) {
    this.skipped = skipped;
  }

  void add(RawRecord record, String reason) throws BadRecordException {
    if (++count <= MAX_LISTED) {
      first.add(new Bad(record.file(), record.position(), reason));
    } else {
      check();
    }
  }

  /** Throws if there are any, unless they are left out. */
  void check() throws BadRecordException {
    if (skipped || count == 0) {
      return;
    }
    String file = first.getFirst().file();
    StringBuilder message = new StringBuilder();
    String before = "";
    for (Bad bad : first) {
      message.append(message.isEmpty() ? "" : "\n  ");
      message.append(bad.file().equals(file) ? "" : bad.file() + ": ").append(bad.position());
      message.append(": ").append(bad.reason().equals(before) ? "the same" : bad.reason());
      before = bad.reason();
    }
    message.append(
        count == 1
            ? "; fix this record, or leave it out"
            : "\n  fix these "
                + first.size()
                + (count > MAX_LISTED ? " and further" : "")
                + " records, or leave them out");
    throw new BadRecordException(file, message + " with --skip-bad-records");
  }

  long count() {
    return count;
  }

  /** Lines about those that were left out. */
  List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    if (count > 0) {
      lines.add(
          Notice.caution(String.format(Locale.ROOT, "bad records that are left out: %,d", count))
              .about(Topic.SKIPPED_RECORDS));
    }
    for (Bad bad : first.subList(0, Math.min(first.size(), MAX_LISTED_IF_SKIPPED))) {
      String where = bad.file() + ", " + bad.position();
      lines.add(
          Notice.of(Label.CONTINUED, where + ": " + bad.reason()).about(Topic.SKIPPED_RECORDS));
    }
    return lines;
  }
}
