/**
 * A global model and its workers: the parameter server, which runs a mailbox, and its worker
 * (asynchronous Local-SGD, arXiv 2401.09135; DiLoCo, arXiv 2311.08105).
 *
 * <p>{@code parameters} lies below this package, {@code encoding} wraps its servers and workers,
 * and {@code direct} lets the workers sum their pushes among themselves.
 *
 * <p>Allowed here: the participant contract, outer optimizers, pace. Not allowed: drivers, models,
 * data, clocks.
 *
 * <h2>Counted steps</h2>
 *
 * Each step that a server counts is in the model once, or is assigned again. {@code StepBudget}
 * follows a step until its push is accepted, and {@link UnsentSteps} from then until every
 * parameter has arrived.
 *
 * <h2>Overlap</h2>
 *
 * A worker that overlaps keeps training while its push is in flight. Round r starts from the
 * server's parameters x(r) and ends at the worker's own y(r); S(r) is the sum of its steps.
 *
 * <ul>
 *   <li>When the steps are done, it pushes Δ(r) = x(r) − y(r) = −S(r), as without overlap.
 *   <li>Meanwhile y = y(r) + S, where S are the first steps of round r + 1.
 *   <li>When the answer x(r + 1) arrives, y ← y + (x(r + 1) − y(r)) = x(r + 1) + S, between two
 *       steps. The round then ends as any other.
 * </ul>
 *
 * Only the first gradients of a round differ: they are off by what the server and the other workers
 * changed. With one worker and outer SGD of rate 1 that is zero, and the run equals a plain
 * training loop. Each further overlapped round would add a round of staleness, and hide nothing
 * more if an exchange takes less than a round.
 *
 * <p>Streaming DiLoCo (arXiv 2501.18512) instead mixes the late outer update with the local
 * parameters, which counts part of the steps twice or not at all; eager updates (arXiv 2502.12996)
 * apply the worker's own share at once. Here synchronous rounds overlap by the same rule as
 * asynchronous ones.
 *
 * <p>The server assigns two rounds at a time ({@code Assignment.overlapped}), because steps, shard,
 * position and schedule depend on the other workers. The next round's steps are taken from the
 * budget and the shard when it is assigned, so no sample counts twice. No round is overlapped for a
 * worker in quarantine, or when the remaining budget has less than one round for each worker.
 * Unless an answer assigns exactly the round in progress, the worker drops that round at the next
 * step:
 *
 * <ul>
 *   <li>An answer or push was lost: the worker asks again while it keeps training; "the same round
 *       again" counts as the lost answer.
 *   <li>A push was refused: neither round's number is assigned again.
 *   <li>NaN in its own training: the worker stops and reports {@code diverged}.
 *   <li>A node that is asked to stop submits a round that has its parameters; otherwise it drops it
 *       and waits for the answer to its push. If it holds steps back, it first makes one whole
 *       push.
 *   <li>A checkpoint holds the server's state only; overlapped rounds are assigned again.
 * </ul>
 */
@NullMarked
package org.estafette.algorithm.server;

import org.jspecify.annotations.NullMarked;
