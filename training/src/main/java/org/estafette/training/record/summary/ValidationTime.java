package org.estafette.training.record.summary;

/**
 * The time that a run has spent on validations and samples. All but the last take place while the
 * workers train.
 *
 * @param validationSeconds during which a validation ran, including writing the best checkpoint
 * @param sampleSeconds during which a sample was written
 * @param finalSeconds of both, those after the last step
 * @param processorSeconds that both have used at most: those of the validating thread, times the
 *     threads that it may use
 */
public record ValidationTime(
    double validationSeconds, double sampleSeconds, double finalSeconds, double processorSeconds) {}
