package org.estafette.training.config.section;

/**
 * What a run measures and writes.
 *
 * @param runFolder where the folders of runs are created
 * @param tensorboard whether event files are written too
 */
public record OutputSections(
    EvaluationSection evaluation,
    CheckpointSection checkpoint,
    HistorySection history,
    String runFolder,
    boolean tensorboard) {}
