package org.estafette.topology;

/** A directed edge. */
public record DirectedEdge(int from, int to) {
  public DirectedEdge {
    if (from < 0 || to < 0 || from == to) {
      throw Checks.refusal("arc %s→%s (expected two different nodes from 0)", from, to);
    }
  }

  @Override
  public String toString() {
    return from + "→" + to;
  }
}
