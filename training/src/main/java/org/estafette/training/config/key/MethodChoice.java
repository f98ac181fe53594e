package org.estafette.training.config.key;

import java.util.Map;
import org.estafette.algorithm.method.OptionValues;

/**
 * A method that a configuration names.
 *
 * @param name of a registered method, or of a user's class
 * @param values of its options; none for a user's class, which declares its options only when it is
 *     instantiated
 * @param options the section {@code options} as text, for a user's class
 */
public record MethodChoice(String name, OptionValues values, Map<String, String> options) {}
