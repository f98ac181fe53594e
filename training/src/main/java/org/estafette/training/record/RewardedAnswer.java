package org.estafette.training.record;

/**
 * An answer that was sampled in training, for display.
 *
 * @param expected empty if the problem has no expected answer
 * @param reward NaN if it has none
 */
public record RewardedAnswer(
    String question, String expected, String answer, double reward, boolean cutOff) {}
