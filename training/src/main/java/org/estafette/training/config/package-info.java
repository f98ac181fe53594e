/**
 * Configuration: reads HOCON into checked records. {@link ConfigReader} parses what the user gave,
 * a {@link Request} resolves it into a {@link RunConfig}, and {@link ConfigWriter} writes that for
 * the run's folder and for nodes. This package joins the parts below; each may use those before it.
 *
 * <ol>
 *   <li>{@code setting}: values with their sources and reasons.
 *   <li>{@code key}: how a key is declared and read, and how it names a method.
 *   <li>{@code section}: a record for each section, which declares its keys.
 *   <li>{@code reference}: all keys together, with their defaults.
 *   <li>{@code rule}: the rules that choose what the user left open.
 *   <li>{@code faultplan}: fault plans, which are files of their own.
 * </ol>
 *
 * <p>Allowed here and in the parts: Typesafe Config. Not allowed: actors, and files other than
 * configurations.
 */
@NullMarked
package org.estafette.training.config;

import org.jspecify.annotations.NullMarked;
