package org.estafette.algorithm;

/**
 * One side of an algorithm, without I/O: it receives events and answers with effects. A participant
 * is used by one thread at a time and must not keep a reference to the effects.
 */
@FunctionalInterface
public interface Participant extends AutoCloseable {
  void on(Event event, Effects effects);

  @Override
  default void close() {}
}
