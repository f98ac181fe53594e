/** The rows of tables, and what their columns are. */
@NullMarked
package org.estafette.algorithm.table;

import org.jspecify.annotations.NullMarked;
