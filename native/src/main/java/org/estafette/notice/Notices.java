package org.estafette.notice;

import java.io.PrintStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Listeners for notices. */
public final class Notices {
  private Notices() {}

  /** Passes on each notice only the first time. */
  public static Consumer<Notice> once(Consumer<Notice> notices) {
    Set<Notice> said = ConcurrentHashMap.newKeySet();
    return notice -> {
      if (said.add(notice)) {
        notices.accept(notice);
      }
    };
  }

  public static Consumer<Notice> printer(PrintStream out) {
    return notice -> out.println(notice.indented());
  }

  /** Passes notices to a listener that takes text, as those of the API do. */
  public static Consumer<Notice> asLines(Consumer<String> lines) {
    return notice -> lines.accept(notice.line());
  }

  /** Takes notices from a source that gives text, as those of the API do. */
  public static Consumer<String> fromLines(Consumer<Notice> notices) {
    return line -> notices.accept(Notice.parse(line));
  }
}
