package org.estafette.algorithm.data;

import java.util.List;

/** A user's rows, which are all in memory. They are often so few that each of them matters. */
public interface StoredRows extends CountedValidation {
  /** The rows for training, and those for validation. */
  List<RowTable> tables();
}
