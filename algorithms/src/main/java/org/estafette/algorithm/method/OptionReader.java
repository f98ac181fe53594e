package org.estafette.algorithm.method;

import org.apiguardian.api.API;

/** Gives a record the values of the options that it declares. */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface OptionReader {
  /** The value of an option. An implementation throws if the option does not allow it. */
  <T> T get(Option<T> option);
}
