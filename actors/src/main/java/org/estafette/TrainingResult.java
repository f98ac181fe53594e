package org.estafette;

import java.nio.file.Path;
import org.apiguardian.api.API;
import org.estafette.training.record.summary.Summary;
import org.jspecify.annotations.Nullable;

/**
 * How a run ended.
 *
 * @param finished whether it has used up its tokens; otherwise it was stopped
 * @param folder with its metrics, report and checkpoints
 * @param checkpoint the last one, whose {@code model.safetensors} is the model; null if the run was
 *     stopped before it had one
 * @param summary as in {@code summary.json}
 */
@API(status = API.Status.STABLE)
public record TrainingResult(
    boolean finished, Path folder, @Nullable Path checkpoint, Summary summary) {}
