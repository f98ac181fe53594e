package org.estafette.algorithm;

/** The state of a server's model that is not kept as vectors of a push's length. */
public interface ModelState extends AutoCloseable {
  /**
   * A snapshot for reading later or on another thread; the caller closes it.
   *
   * @param withOptimizers whether more than the parameters will be read
   */
  ModelState hold(boolean withOptimizers);

  /** Describes the parts of the state for users. */
  String describe();

  @Override
  void close();
}
