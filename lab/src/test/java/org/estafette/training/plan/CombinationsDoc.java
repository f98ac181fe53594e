package org.estafette.training.plan;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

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

  /** Keeps the introduction of the former page, and writes the rest anew. */
  String page(String former) {
    return former.substring(0, former.indexOf(MARK))
        + MARK
        + ChoiceExample.MAIN.stream().map(this::section).collect(Collectors.joining());
  }

  private String section(ChoiceExample example) {
    List<ChoiceExample> features = ChoiceExample.MAIN;
    List<ChoiceExample> settings =
        ChoiceExample.ALL.stream().filter(other -> !features.contains(other)).toList();
    String items =
        item("Refused features", example, features, Pairing.Verdict.REFUSED)
            + item("Refused settings", example, settings, Pairing.Verdict.REFUSED)
            + item(
                "Epochs become a number of tokens with",
                example,
                features,
                Pairing.Verdict.WEAKENED);
    return items.isEmpty() ? "" : "\n## " + capital(example.name()) + "\n\n" + items;
  }

  /** Lists those of the others that get this verdict together with the example; empty if none. */
  private String item(
      String label, ChoiceExample example, List<ChoiceExample> others, Pairing.Verdict verdict) {
    String links =
        others.stream()
            .filter(other -> pairing(example, other).verdict() == verdict)
            .map(CombinationsDoc::link)
            .collect(Collectors.joining(", "));
    return links.isEmpty() ? "" : "- " + label + ": " + links + ".\n";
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
