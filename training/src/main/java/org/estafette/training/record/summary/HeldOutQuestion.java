package org.estafette.training.record.summary;

import org.jspecify.annotations.Nullable;

/**
 * A question from the validation data, which a run's samples answer.
 *
 * @param prompt the question, or the conversation that leads to the answer
 * @param expected the answer in the data
 * @param before the untrained model's answer; null if there is none
 */
public record HeldOutQuestion(String prompt, String expected, @Nullable String before) {}
