package org.estafette.training.plan;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Asks the planner about every pair of choices, and writes its answers: for users into the end of
 * docs/combinations.md, and for the crossed runs into acceptance/combinations.json.
 */
public final class CombinationsDoc {
  static final String PAGE = "docs/combinations.md";
  static final String DATA = "acceptance/combinations.json";
  private static final String MARK =
      "<!-- dev/docs writes the rest of this page from the planner. -->\n";

  private final Map<Set<ChoiceExample>, Pairing> known = new HashMap<>();

  /** The argument is the project's root. */
  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]);
    CombinationsDoc doc = new CombinationsDoc();
    Files.writeString(root.resolve(PAGE), doc.page(Files.readString(root.resolve(PAGE))));
    Files.writeString(root.resolve(DATA), doc.data());
  }

  Pairing pairing(ChoiceExample one, ChoiceExample other) {
    // In one order, so that both have the same reason.
    boolean first = ChoiceExample.ALL.indexOf(one) < ChoiceExample.ALL.indexOf(other);
    return one.equals(other)
        ? new Pairing(Pairing.Verdict.ALTERNATIVES, "")
        : known.computeIfAbsent(
            Set.of(one, other), _ -> first ? Pairing.of(one, other) : Pairing.of(other, one));
  }

  /** The page with the beginning of that one. */
  String page(String former) {
    StringBuilder page =
        new StringBuilder(former.substring(0, former.indexOf(MARK))).append(MARK).append("\n| |");
    List<ChoiceExample> main = ChoiceExample.MAIN;
    IntStream.rangeClosed(1, main.size()).forEach(n -> page.append(' ').append(n).append(" |"));
    page.append("\n|---|").append("---|".repeat(main.size())).append('\n');
    for (ChoiceExample row : main) {
      page.append("| ").append(main.indexOf(row) + 1).append(' ').append(link(row)).append(" |");
      main.forEach(column -> page.append(sign(pairing(row, column))).append(" |"));
      page.append('\n');
    }
    main.forEach(example -> page.append(section(example)));
    return page.toString();
  }

  private static String sign(Pairing pairing) {
    return switch (pairing.verdict()) {
      case ALTERNATIVES -> "";
      case TOGETHER -> " ✓";
      case WEAKENED -> " ~";
      case REFUSED -> " ✗";
    };
  }

  private String section(ChoiceExample example) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    for (ChoiceExample other : ChoiceExample.ALL) {
      Pairing pairing = pairing(example, other);
      if (pairing.verdict() == Pairing.Verdict.REFUSED) {
        byReason
            .computeIfAbsent(pairing.about(example, other), _ -> new ArrayList<>())
            .add(link(other));
      }
    }
    if (byReason.isEmpty()) {
      return "";
    }
    StringBuilder text =
        new StringBuilder(
            "\n## " + capital(example.name()) + "\n\n| refused with | because |\n|---|---|\n");
    byReason.forEach((why, others) ->
        text.append("| " + String.join(", ", others) + " | " + capital(why) + ". |\n"));
    return text.toString();
  }

  private static String link(ChoiceExample example) {
    String key =
        example.choice().terms().question() == null && !example.settings().isEmpty()
            ? " (`"
                + example.settings().replaceFirst("^strategy=\\w+ ", "").replaceFirst("=.*", "")
                + "`)"
            : "";
    return "[" + example.name() + "](" + example.page().replaceFirst("#|$", ".md$0") + ")" + key;
  }

  private static String capital(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  /** The choices of each question, and the pairs that are refused. */
  String data() {
    String choices =
        ChoiceExample.MAIN.stream()
            .map(e ->
                "    "
                    + quoted(e.name())
                    + ": "
                    + quoted(
                        String.valueOf(e.choice().terms().question()).toLowerCase(Locale.ROOT)))
            .collect(Collectors.joining(",\n"));
    List<String> refused = new ArrayList<>();
    for (ChoiceExample one : ChoiceExample.MAIN) {
      for (ChoiceExample other :
          ChoiceExample.ALL.subList(ChoiceExample.ALL.indexOf(one) + 1, ChoiceExample.ALL.size())) {
        Pairing pairing = pairing(one, other);
        if (pairing.verdict() == Pairing.Verdict.REFUSED) {
          refused.add(
              "    ["
                  + quoted(one.name())
                  + ", "
                  + quoted(other.name())
                  + ", "
                  + quoted(pairing.why())
                  + "]");
        }
      }
    }
    return "{\n  \"choices\": {\n"
        + choices
        + "\n  },\n  \"refused\": [\n"
        + String.join(",\n", refused)
        + "\n  ]\n}\n";
  }

  private static String quoted(String text) {
    return ConfigUtil.quoteString(text);
  }
}
