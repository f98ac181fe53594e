package org.estafette.algorithm.method;

/** Gives a record the values of the options that it declares. */
@FunctionalInterface
public interface OptionReader {
  /** The value of an option. An implementation throws if the option does not allow it. */
  <T> T get(Option<T> option);
}
