package org.estafette.topology;

/** A directed edge. */
public record DirectedEdge(int from, int to) {
  public DirectedEdge {
    if (from < 0 || to < 0 || from == to) {
      throw new IllegalArgumentException(
          "arc " + from + "→" + to + " (expected two different nodes from 0)");
    }
  }

  @Override
  public String toString() {
    return from + "→" + to;
  }
}
