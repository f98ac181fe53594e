/**
 * Configuration: reads HOCON into checked records. Each section's record declares its keys, with
 * default, unit and range; an unknown key is an error that names the nearest known one.
 *
 * <p>Allowed here: Typesafe Config. Not allowed: actors, and files other than configurations.
 */
@NullMarked
package org.estafette.training.config;

import org.jspecify.annotations.NullMarked;
