package org.estafette.training.record;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.estafette.training.record.summary.AnswerShares;

/** Words for the machines' shares of the answers, in the terminal and the report. */
public final class ShareText {
  private static final int LISTED = 12;

  private ShareText() {}

  /** A line for each machine's share of the {@code whole}, such as "the answers", and a total. */
  public static String lines(AnswerShares shares, String whole) {
    List<AnswerShares.Machine> listed = shares.machines().stream().limit(LISTED).toList();
    int width = listed.stream().mapToInt(m -> m.name().length()).max().orElse(0);
    List<String> lines = new ArrayList<>();
    for (AnswerShares.Machine m : listed) {
      lines.add(
          m.name()
              + " ".repeat(width - m.name().length())
              + Texts.format(" %3.0f %%", 100 * m.share())
              + (lines.isEmpty() ? " of " + whole : "")
              + (m.dropped().isEmpty() ? "" : "; answers dropped: " + dropped(m))
              + (m.role().equals("trains") ? "" : "; " + role(m)));
    }
    if (shares.machines().size() > LISTED) {
      lines.add("and " + (shares.machines().size() - LISTED) + " more");
    }
    together(shares).ifPresent(rate -> lines.add("together " + rate));
    return String.join("\n", lines);
  }

  static Optional<String> together(AnswerShares shares) {
    return Optional.ofNullable(shares.relativeRate())
        .map(rate ->
            Texts.format(
                "about %.1f times as many answers per second as %s alone",
                rate, shares.machines().getFirst().name()));
  }

  static String role(AnswerShares.Machine machine) {
    return machine.role() + (machine.reason().isEmpty() ? "" : ": " + machine.reason());
  }

  static String dropped(AnswerShares.Machine machine) {
    return machine.dropped().entrySet().stream()
        .map(e -> NumberFormats.count(e.getValue()) + " " + e.getKey())
        .collect(Collectors.joining(", "));
  }
}
