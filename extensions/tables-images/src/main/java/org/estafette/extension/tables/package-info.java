/** What a run on tables adds to the core: its defaults, its columns and its commands. */
@NullMarked
package org.estafette.extension.tables;

import org.jspecify.annotations.NullMarked;
