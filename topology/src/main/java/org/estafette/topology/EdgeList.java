package org.estafette.topology;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses edge lists: one edge per line, as two zero-based node numbers separated by a space, comma
 * or dash. # starts a comment.
 */
public final class EdgeList {
  private static final Pattern EDGE = Pattern.compile("(\\d{1,9})\\s*[\\s,;–-]\\s*(\\d{1,9})");

  private EdgeList() {}

  /**
   * Parses the lines.
   *
   * @throws IllegalArgumentException for a line that is not an edge; the message names it
   */
  public static List<Edge> parse(List<String> lines) {
    List<Edge> edges = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      int comment = line.indexOf('#');
      String content = (comment < 0 ? line : line.substring(0, comment)).strip();
      if (content.isEmpty()) {
        continue;
      }
      Matcher m = EDGE.matcher(content);
      Checks.require(
          m.matches(), "line %s: \"%s\" (expected two node numbers, such as: 0 3)", i + 1, content);
      try {
        edges.add(new Edge(Integer.parseInt(m.group(1)), Integer.parseInt(m.group(2))));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return edges;
  }

  /** The number of nodes that the edges need: the largest node plus one; 1 if there are none. */
  public static int nodes(List<Edge> edges) {
    return edges.stream().mapToInt(Edge::b).max().orElse(0) + 1;
  }
}
