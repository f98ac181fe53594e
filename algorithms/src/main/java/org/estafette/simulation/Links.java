package org.estafette.simulation;

/** The links between workers. A pure function. */
@FunctionalInterface
public interface Links {
  /** The link from one worker to another. */
  Link between(int from, int to);

  static Links uniform(Link link) {
    return (from, to) -> link;
  }
}
