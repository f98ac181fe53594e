package org.estafette.format.hub;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Quotes the file patterns that a card has in brackets, such as {@code [*.json, x/?.csv]}. YAML
 * would take the star for an alias, and the question mark for a key.
 */
final class BareGlobs {
  private static final String QUOTED_OR_COMMENT = "\"(?:[^\"\\\\\\n]|\\\\.)*+\"?|'[^'\\n]*+'?|#.*+";
  private static final String KEY = "[\\w.<-]*+ *+:(?=[\\s\"'\\[{])";
  private static final String SYNTAX = QUOTED_OR_COMMENT + "|[&!]\\S*+|[-?](?=\\s)|[\\[{]|" + KEY;
  private static final Pattern IN_BLOCK = Pattern.compile("\\s++|" + SYNTAX + "|.++");
  private static final Pattern IN_BRACKETS =
      Pattern.compile("[\\s,]++|[\\]}]|" + SYNTAX + "|((?:[^\\s,\\]}]| ++(?=[^\\s,\\]}#]))++)");
  private static final Pattern ANCHOR = Pattern.compile("(?<=[\\s\\[{,])&([\\w-]++)");

  private final Set<String> aliases;

  /**
   * @param card all lines of the front matter, whose anchors tell an alias from a pattern
   */
  BareGlobs(List<String> card) {
    this.aliases =
        card.stream()
            .flatMap(line -> ANCHOR.matcher(line).results())
            .map(anchor -> "*" + anchor.group(1))
            .collect(Collectors.toSet());
  }

  String quote(String yaml) {
    StringBuilder quoted = new StringBuilder();
    Matcher token = IN_BLOCK.matcher(yaml);
    int depth = 0;
    while (token.find()) {
      String text = token.group();
      boolean glob = depth > 0 && token.group(1) != null && isGlob(text);
      token.appendReplacement(quoted, "");
      quoted.append(glob ? "'" + text.replace("'", "''") + "'" : text);
      switch (text) {
        case "[", "{" -> depth++;
        case "]", "}" -> depth = Math.max(0, depth - 1);
        default -> {}
      }
      token.usePattern(depth > 0 ? IN_BRACKETS : IN_BLOCK);
    }
    return token.appendTail(quoted).toString();
  }

  private boolean isGlob(String scalar) {
    return (scalar.contains("*") || scalar.contains("?")) && !aliases.contains(scalar);
  }
}
