package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;

/** The records that cannot be trained on, so that a user hears of all of them at once. */
final class BadRecords {
  /** Data with more of them is refused without being read to its end. Empty fields do not count. */
  private static final int MAX_LISTED = 100;

  private static final int MAX_LISTED_IF_SKIPPED = 5;

  /** The most places that a message names for an empty field. */
  private static final int MAX_PLACES = 5;

  private sealed interface Fault {
    String file();

    String in(Places places);
  }

  private record Unreadable(String file, String reason) implements Fault {
    @Override
    public String in(Places places) {
      List<String> others = places.first.subList(1, places.first.size());
      return places.first.getFirst()
          + ": "
          + reason
          + (others.isEmpty() ? "" : "; the same in " + String.join(", ", others));
    }
  }

  private record EmptyField(String file, String field) implements Fault {
    @Override
    public String in(Places places) {
      return Texts.format(
          "%s is empty in %,d %s (expected a value): %s%s",
          VisibleText.of(field),
          places.count,
          places.count == 1 ? "row" : "rows",
          String.join(", ", places.first),
          places.count > places.first.size() ? ", …" : "");
    }
  }

  private static final class Places {
    final List<String> first = new ArrayList<>();
    long count;
  }

  private final boolean skipped;
  private final Map<Fault, Places> faults = new LinkedHashMap<>();
  private long count;
  private long unreadable;

  /**
   * @param skipped whether the user wants them left out
   */
  BadRecords(boolean skipped) {
    this.skipped = skipped;
  }

  void add(RawRecord record, String reason) throws BadRecordException {
    count++;
    if (++unreadable <= MAX_LISTED) {
      note(new Unreadable(record.file(), reason), record, MAX_LISTED);
    } else {
      check();
    }
  }

  /** Adds a record that lacks the value of a field. All of these are counted. */
  void addEmpty(RawRecord record, String field) {
    count++;
    note(new EmptyField(record.file(), field), record, MAX_PLACES);
  }

  private void note(Fault fault, RawRecord record, int mostPlaces) {
    Places places = faults.computeIfAbsent(fault, _ -> new Places());
    if (++places.count <= (skipped ? MAX_PLACES : mostPlaces)) {
      places.first.add(record.position());
    }
  }

  /** Throws if there are any, unless they are left out. */
  void check() throws BadRecordException {
    if (skipped || count == 0) {
      return;
    }
    String file = faults.keySet().iterator().next().file();
    StringJoiner lines = new StringJoiner("\n  ");
    faults.forEach((fault, places) ->
        lines.add((fault.file().equals(file) ? "" : fault.file() + ": ") + fault.in(places)));
    boolean more = unreadable > MAX_LISTED;
    String advice =
        count == 1
            ? "; fix this record, or leave it out"
            : Texts.format(
                "\n  fix these %,d%s records, or leave them out",
                more ? count - 1 : count, more ? " and further" : "");
    throw new BadRecordException(file, lines + advice + " with --skip-bad-records");
  }

  long count() {
    return count;
  }

  /** Lines about those that were left out. */
  List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    if (count > 0) {
      lines.add(
          Notice.caution(Texts.format("bad records that are left out: %,d", count))
              .about(Topic.SKIPPED_RECORDS));
    }
    faults.entrySet().stream()
        .limit(MAX_LISTED_IF_SKIPPED)
        .map(each -> each.getKey().file() + ", " + each.getKey().in(each.getValue()))
        .forEach(text -> lines.add(Notice.of(Label.CONTINUED, text).about(Topic.SKIPPED_RECORDS)));
    return lines;
  }
}
